// The performance budget for a report with 100,000 operations and 1,000,000 trace events.

export const LIMITS = { bytes: 12_000_000, firstPictureMs: 1000, framesPerSecond: 30 } as const;

export interface ReportMeasurements {
  readonly bytes: number;
  readonly firstPictureMs: number;
  /** The frame rate for each timeline interaction, such as panning or zooming. */
  readonly framesPerSecond: Readonly<Record<string, number>>;
}

/** Returns one message for each limit that the measurements violate. */
export function findLimitViolations({
  bytes,
  firstPictureMs,
  framesPerSecond,
}: ReportMeasurements): string[] {
  const violations: string[] = [];
  if (bytes > LIMITS.bytes) {
    violations.push(`the file has ${String(bytes)} bytes, more than ${String(LIMITS.bytes)}`);
  }
  if (firstPictureMs > LIMITS.firstPictureMs) {
    violations.push(
      `the first picture took ${firstPictureMs.toFixed(0)} ms as measured, more than ${String(LIMITS.firstPictureMs)}`,
    );
  }
  for (const [interaction, frames] of Object.entries(framesPerSecond)) {
    if (frames >= LIMITS.framesPerSecond) continue;
    violations.push(
      `${interaction}: ${frames.toFixed(1)} frames/s as measured, fewer than ${String(LIMITS.framesPerSecond)}`,
    );
  }
  return violations;
}
