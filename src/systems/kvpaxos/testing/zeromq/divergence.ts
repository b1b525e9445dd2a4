// Compares each step of a worker process with the simulator and reports the first divergence.

import { HostError } from '../../../../lab/run/system.ts';
import type { ScheduledAction, ActionResult } from '../world/action.ts';
import type { Ack } from './control.ts';
import { sameJson } from './json.ts';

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

  constructor(divergence: Divergence) {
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
export function actorOf(action: ScheduledAction): string {
  return action.kind === 'client' ? `c${String(action.session)}` : `r${String(action.replica)}`;
}

function viewOf(result: ActionResult): StepView {
  return {
    outcome: result.kind,
    effects: 'effects' in result ? result.effects : null,
    digest: 'digest' in result ? result.digest : null,
    detail: 'detail' in result ? result.detail : null,
  };
}

function parseJsonOrText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/**
 * Throws `DivergenceError` if a worker's acknowledgment differs from the simulator's result for the
 * same action. `step` is used for actions that have no step number.
 */
export function assertSameResult(
  action: ScheduledAction,
  step: number,
  result: ActionResult,
  ack: Ack,
  effects: string,
): void {
  const expected = viewOf(result);
  const expectedHash = 'frame' in action && action.frame !== null ? action.payloadHash : null;
  const isSame =
    ack.outcome === expected.outcome &&
    ack.digest === expected.digest &&
    ack.detail === expected.detail &&
    ack.inputHash === expectedHash &&
    sameJson(effects, JSON.stringify(expected.effects ?? []));
  if (isSame) return;
  throw new DivergenceError({
    step: 'step' in action ? action.step : step,
    actor: actorOf(action),
    grant: action,
    expected,
    actual: {
      outcome: ack.outcome,
      effects: expected.effects === null ? null : parseJsonOrText(effects),
      digest: ack.digest,
      detail: ack.detail,
    },
    inputHash: expectedHash === null ? null : { expected: expectedHash, actual: ack.inputHash },
  });
}
