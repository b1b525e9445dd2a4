// Records the programs of a cluster that end by themselves, and classifies each exit as a failure or
// as the behavior that the definition states. Only the order of events matters, because a program may
// give up at any time after a fault.

import type { Fault } from '../../lab/faults/fault.ts';
import { NO_REPLICA } from '../../lab/run/observations.ts';
import type { RunFailure } from '../../lab/run/outcome.ts';
import { originOfOutput, originOfStack, quoteError } from '../shared/crash-origin.ts';
import type { Ending } from './ending.ts';
import type { RunningNode } from './platform.ts';
import { hasTraits, kindsWith } from '../../lab/faults/traits.ts';

type Kind = Fault['kind'];

const DISK_ERRORS: readonly Kind[] = kindsWith({ disk: ['failing', 'damaged'] });

interface BegunFault {
  readonly kind: Kind;
  /** Null if the fault has no single target. */
  readonly target: RunningNode | null;
  readonly slowsDisk: boolean;
  hasEnded: boolean;
  /** The nodes whose current process started after the fault, and cannot be affected by it. */
  readonly unaffected: Set<RunningNode>;
}

interface Exit extends Ending {
  readonly node: RunningNode;
  /** The time from `performance.now()`. */
  readonly atMs: number;
  readonly isInStart: boolean;
  /** The faults that may explain the exit, the latest last. */
  readonly causes: readonly Kind[];
  /** The fault that has broken the node's own disk. Many databases then abort on purpose. */
  readonly diskError: Kind | undefined;
  /** Some databases abort on purpose when their disk hangs. */
  readonly hadSlowDisk: boolean;
  readonly isDeclared: boolean;
}

function describe({ node, reason, signal, stack, output }: Exit): string {
  // A program may explain its exit or abort in any words, but it does not foresee a segmentation fault.
  const isForeseen = signal === null || signal === 'SIGABRT';
  const printed = isForeseen ? quoteError(output()) : (originOfOutput(output())?.error ?? '');
  const error = stack === null ? printed : originOfStack(stack).error;
  return `${node.name} exited ${reason}${error && `: "${error}"`}`;
}

function declarationFor({ node: { role }, diskError }: Exit): string {
  const value = diskError === undefined ? 'true' : `['${diskError}']`;
  return `If that is intended, add \`exitsOnPurpose: ${value}\` to ${role === null ? 'the definition' : `\`roles.${role}\``}`;
}

/** No declaration permits these exits. */
function isCrash({ signal, stack, diskError, hadSlowDisk, isInStart, isRequested }: Exit): boolean {
  if (signal !== null) return signal !== 'SIGABRT' || (diskError === undefined && !hadSlowDisk);
  return stack !== null && diskError === undefined && !isInStart && !isRequested;
}

function failureOf(exit: Exit, atMs: number): RunFailure {
  const { causes, diskError, signal, stack, output } = exit;
  const meaning =
    causes.length === 0
      ? 'No fault can explain that, because none has occurred since this process started'
      : `An earlier ${String(diskError ?? causes.at(-1))} fault may explain that. ${declarationFor(exit)}`;
  const origin = stack === null ? originOfOutput(output()) : originOfStack(stack);
  const summary =
    describe(exit) +
    (origin?.site && !origin.error.includes(origin.site) ? ` (${origin.site})` : '');
  return {
    kind: 'crash',
    replica: NO_REPLICA,
    atMs: Math.max(0, Math.round(atMs)),
    step: 0,
    detail: isCrash(exit) ? summary : `${summary}. ${meaning}`,
    isExit: true,
    origin: origin ?? { error: `${signal ?? 'exit'} of ${exit.node.role ?? 'server'}` },
  };
}

export class ExitLog {
  /** Real processes serve several runs, so this includes the faults of earlier ones. */
  readonly #faults = new Set<BegunFault>();
  readonly #starting = new Set<RunningNode>();
  readonly #recorded = new WeakSet<Ending>();
  #exits: Exit[] = [];

  get hasFaultBegun(): boolean {
    return this.#faults.size > 0;
  }

  /** Whether a program has crashed in the current run, which no declaration or control run can excuse. */
  get hasCrash(): boolean {
    return this.#exits.some(isCrash);
  }

  /** Call this before a fault takes effect, and `end` before it is healed. */
  addFault(
    kind: Kind,
    target: RunningNode | null,
    slowsDisk = false,
  ): Record<'end' | 'skip', () => void> {
    const fault: BegunFault = { kind, target, slowsDisk, hasEnded: false, unaffected: new Set() };
    this.#faults.add(fault);
    return { end: () => void (fault.hasEnded = true), skip: () => void this.#faults.delete(fault) };
  }

  onLaunch(node: RunningNode): void {
    this.#starting.add(node);
    for (const { kind, target, hasEnded, unaffected } of this.#faults)
      if (hasEnded && (target ?? node) === node && !hasTraits(kind, { isLasting: [true] }))
        unaffected.add(node);
  }

  /** Nothing shows when a worker without `ready` has finished its start. */
  onReady(node: RunningNode): void {
    if (node.listens !== false || node.ready !== undefined) this.#starting.delete(node);
  }

  /** Records the end of the node's program, if it has ended by itself. */
  onChange(node: RunningNode): void {
    const { ending, outputLog } = node.program;
    const { exitsOnPurpose = false } = node;
    if (ending === null || ending.isExternal || this.#recorded.has(ending)) return;
    this.#recorded.add(ending);
    if (ending.isRequested && (ending.signal ?? ending.stack) === null) return;
    const faults = [...this.#faults];
    const isInStart = this.#starting.has(node);
    // A start may find the lock or the lease of the previous process.
    const causes = faults.filter(({ unaffected }) => isInStart || !unaffected.has(node));
    const isDiskError = ({ kind, target, unaffected }: BegunFault): boolean =>
      DISK_ERRORS.includes(kind) && target === node && !unaffected.has(node);
    const isDeclared =
      typeof exitsOnPurpose === 'boolean'
        ? exitsOnPurpose && causes.length > 0
        : faults.some(
            ({ kind, target }) =>
              exitsOnPurpose.some((listed) => listed === kind) &&
              (target === node || !DISK_ERRORS.includes(kind)),
          );
    this.#exits.push({
      ...ending,
      node,
      atMs: outputLog.now(),
      isInStart,
      causes: causes.map(({ kind }) => kind),
      diskError: faults.findLast(isDiskError)?.kind,
      hadSlowDisk: faults.some(
        ({ slowsDisk, target, unaffected }) =>
          slowsDisk && target === node && !unaffected.has(node),
      ),
      isDeclared,
    });
  }

  /** Forgets the exits that a run has reported. */
  clear(): void {
    this.#exits = [];
  }

  /** Takes over the exits that a discarded cluster has had since its last run. */
  inherit(earlier: ExitLog): void {
    for (const exit of earlier.#exits.splice(0))
      this.#exits.push({ ...exit, reason: `${exit.reason} after the previous case` });
  }

  /** The failed starts of the `dead` nodes are left out, because a control run judges them. */
  judge(msAt: (ms: number) => number, dead: readonly RunningNode[] = []): RunFailure[] {
    const open = this.#exits.filter(
      (exit) => isCrash(exit) || !(exit.isDeclared || (exit.isInStart && dead.includes(exit.node))),
    );
    const failed = open.find((exit) => isCrash(exit) || exit.causes.length === 0) ?? open[0];
    return failed === undefined ? [] : [failureOf(failed, msAt(failed.atMs))];
  }
}
