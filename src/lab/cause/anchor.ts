// Makes a fault start just after a recorded step, in place of a time or a trigger.

import type { Fault } from '../faults/fault.ts';
import { targetOf, withoutTrigger, withStopPoint } from '../faults/fault.ts';
import { SERVER_FAULTS } from '../faults/server-faults.ts';
import type { FaultPeriod, RunOutcome } from '../run/outcome.ts';
import type { RecordedStep } from '../run/recording.ts';
import { CLIENTS } from '../run/recording.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { RecordedRun, Trail } from './trail.ts';

/** How long after the step's time a fault still waits for it. */
const WAIT_MS = 1000;

const takesPoint = ({ kind }: Fault): boolean =>
  'point' in SERVER_FAULTS[kind as keyof typeof SERVER_FAULTS].schema.shape;

/** Returns the program's steps that a fault can follow: messages, replies, and its target's file calls. */
export function anchorsOf(
  trail: Trail,
  run: RecordedRun,
  { replica }: FaultPeriod,
): RecordedStep[] {
  const target = run.outcome.nodeNames?.[replica ?? -1];
  return trail
    .stepsOf(run)
    .flatMap((step): RecordedStep[] => {
      const { reply, node, label, text } = step;
      if (reply === undefined) return [step];
      return [
        step,
        { ...reply, kind: 'message', peer: node, label: 'reply to', text: `${label} ${text}` },
      ];
    })
    .filter(
      ({ point, kind, node, peer }) =>
        point !== undefined &&
        ![peer, CLIENTS].includes(node) &&
        (kind !== 'file' || node === target),
    )
    .sort((left, right) => left.order - right.order);
}

/**
 * Moves the fault of a period behind a step of the run without that fault, or else to the start.
 * A kind of fault that cannot wait for a call starts in the next millisecond.
 */
export function withAnchor(
  scenario: Scenario,
  { fault: index, replica }: FaultPeriod,
  step: RecordedStep | undefined,
  { nodeNames = [] }: RunOutcome,
): Scenario {
  const fault = withoutTrigger(withStopPoint(scenario.faults[index] as Fault, undefined), replica);
  const atMs = Math.ceil(step?.atMs ?? 0);
  let moved: Fault = {
    ...fault,
    ...('target' in fault && { target: replica ?? fault.target }),
    atMs,
  };
  if (step?.point !== undefined && takesPoint(fault)) {
    const { nth, ...site } = step.point;
    const node = nodeNames.indexOf(step.node);
    moved = withStopPoint(
      { ...moved, atMs: 0 },
      { ...site, ...(nth > 1 && { nth }), ...(node !== targetOf(moved) && { node }) },
    );
  }
  const backgroundMs = Math.max(
    scenario.backgroundMs ?? 0,
    WAIT_MS * Math.ceil(1 + atMs / WAIT_MS),
  );
  return { ...scenario, backgroundMs, faults: scenario.faults.with(index, moved) };
}
