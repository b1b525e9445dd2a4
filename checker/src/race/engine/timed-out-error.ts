import type { RealCall } from './real-calls.ts';
import type { Run } from './run.ts';

/** A call to a real dependency timed out. It may still hold locks, so no further run is meaningful. */
export class TimedOutError extends Error {
  readonly run: Run;

  constructor(run: Run, { path, timeoutMs }: RealCall) {
    super(
      `${path} timed out: it did not finish within ${timeoutMs} ms, and no other call could continue.`,
    );
    this.run = run;
  }
}
