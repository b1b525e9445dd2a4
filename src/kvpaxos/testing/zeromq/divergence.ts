// Describes the first step at which a worker process differs from the simulator.

import { HostError } from '../../../lab/run/system.ts';
import type { ScheduledAction } from '../world/action.ts';
import type { Mismatch } from './control.ts';
import type { SimulatedStep } from './script-writer.ts';

/** The result of an action in either the simulator or a worker. */
interface StepView {
  readonly outcome: string;
  /** Null if this kind of outcome has no effects. */
  readonly effects: unknown;
  readonly digest: string | null;
  /** The message of the exception or decoding error, if any. */
  readonly detail: string | null;
}

interface Divergence {
  readonly step: number;
  /** The name of a replica (`r0`, `r1`, …) or a client (`c0`, `c1`, …). */
  readonly actor: string;
  readonly grant: ScheduledAction;
  /** The simulator's result. */
  readonly expected: StepView;
  /** The worker's result. */
  readonly actual: StepView;
  /**
   * Hashes of the message bytes as sent and as received. Null if the input did not arrive in a
   * frame.
   */
  readonly inputHash: { readonly expected: number; readonly actual: number | null } | null;
}

/** A `HostError` with code `divergence` that holds both results of the first step that differs. */
export class DivergenceError extends HostError {
  readonly divergence: Divergence;

  constructor({ step, action, result }: SimulatedStep, mismatch: Mismatch) {
    const hasFrame = action.kind !== 'digest' && action.frame !== null;
    const divergence: Divergence = {
      step,
      actor: actorOf(action),
      grant: action,
      expected: viewOf(result),
      actual: viewOf(mismatch.result),
      inputHash: hasFrame ? { expected: action.payloadHash, actual: mismatch.inputHash } : null,
    };
    super('divergence', describeDivergence(divergence));
    this.divergence = divergence;
  }
}

const TEXT_MAX = 400;

function formatStep(view: StepView): string {
  const effects = JSON.stringify(view.effects);
  const excerpt = effects.length > TEXT_MAX ? `${effects.slice(0, TEXT_MAX)}…` : effects;
  const detail = view.detail === null ? '' : ` (${view.detail})`;
  return `${view.outcome}${detail}, digest ${view.digest ?? 'none'}, effects ${excerpt}`;
}

function describeDivergence({ step, actor, expected, actual, inputHash }: Divergence): string {
  const lines = [`step ${String(step)} of ${actor} differs from the simulator`];
  if (inputHash !== null && inputHash.expected !== inputHash.actual) {
    const actualHash = String(inputHash.actual);
    lines.push(
      `  input message: sent with hash ${String(inputHash.expected)}, received with hash ${actualHash}`,
    );
  }
  lines.push(`  simulator: ${formatStep(expected)}`, `  process:   ${formatStep(actual)}`);
  return lines.join('\n');
}

/** Returns the name of the replica or client that performs an action. */
function actorOf(action: ScheduledAction): string {
  return action.kind === 'client' ? `c${String(action.session)}` : `r${String(action.replica)}`;
}

function viewOf(result: Mismatch['result']): StepView {
  return {
    outcome: result.kind,
    effects: 'effects' in result ? result.effects : null,
    digest: 'digest' in result ? result.digest : null,
    detail: 'detail' in result ? result.detail : null,
  };
}
