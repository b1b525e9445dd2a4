// Words the evidence for the cause of a failure. Code and data are in backticks.

import { escapeInvisible } from '../../base/escape-invisible.ts';
import { formatTime } from '../../base/numbers.ts';
import { selectMessages } from '../cause/messages.ts';
import { joinWithAnd } from '../faults/describe.ts';
import type { Cause, CauseStep, FaultWindow } from '../run/cause.ts';
import { nameFault, splitPlace } from '../run/cause.ts';
import type { RunEvent } from './events.ts';
import type { NarratedRun } from './narrator.ts';
import { endpointName } from './names.ts';

const quote = (text: string): string => (text.includes('`') ? `\`\` ${text} \`\`` : `\`${text}\``);

/** Leaves out the directory, unless another file in the evidence has the same name. */
export function shortPlace({ source }: Cause, place: string): string {
  const nameOf = (path: string): string => path.replace(/.*\//, '');
  const [file] = splitPlace(place);
  const files = Object.keys(source).map((other) => splitPlace(other)[0]);
  return files.some((other) => other !== file && nameOf(other) === nameOf(file))
    ? place
    : nameOf(place);
}

export const describeRepeats = ({ atMs, repeats }: CauseStep): string =>
  repeats === undefined
    ? ''
    : `${String(repeats.times)} times${repeats.untilMs - atMs < 1 ? '' : ` until ${formatTime(repeats.untilMs)}`}`;

const locate = (cause: Cause | undefined, { place }: CauseStep): string =>
  cause === undefined || place === undefined ? '' : ` (${shortPlace(cause, place)})`;

function describeStep(cause: Cause | undefined, step: CauseStep): string {
  const { node, peer, text, reply, problem } = step;
  const actors = peer === undefined ? node : `${node} → ${peer}`;
  const exchange = quote(text) + (reply ? ` ⇒ ${quote(reply)}` : '');
  const notes = [exchange, problem, describeRepeats(step)].filter(Boolean);
  return escapeInvisible(`${actors} ${notes.join(', ')}${locate(cause, step)}`);
}

/** Returns the steps of the programs in a failure, as events of its story. */
export function stepEvents(record: NarratedRun): RunEvent[] {
  const { cause, judgement } = record;
  if (judgement.verdict !== 'violation') return [];
  const nameOf = (id: string): string | null =>
    /^c\d+$/.test(id) ? null : endpointName(record, id);
  return (cause?.steps ?? selectMessages(record, nameOf)).map((step) => ({
    kind: 'other',
    atMs: step.atMs,
    text: describeStep(cause, step),
    isFailure: false,
    step,
  }));
}

/** One labeled fact about a failure. */
export interface Evidence {
  readonly label: string;
  readonly text: string;
  /** The lines of source that the fact points at. */
  readonly places: readonly string[];
}

function describeLimits(cause: Cause, window: FaultWindow): string {
  const limits = (['after', 'before'] as const).flatMap((side) => {
    const step = window[side];
    if (step === undefined) return [];
    const name = quote(step.text).replace(/^(`+ ?)(reply to )/, '$2$1');
    return `${side} ${step.node}'s ${name}${locate(cause, step)}`;
  });
  return limits.join(' and ');
}

/** Faults with the same limits share a window. With several faults, no single line is the suspect. */
function describeWindows(record: NarratedRun, cause: Cause): Evidence[] {
  const { scenario } = record;
  const isAlone = scenario.faults.length === 1;
  return [...new Set(cause.windows.map((window) => describeLimits(cause, window)))].map(
    (limits) => {
      const windows = cause.windows.filter((window) => describeLimits(cause, window) === limits);
      const names = windows.map(
        ({ fault }) => `the ${isAlone ? 'fault' : nameFault(scenario, record, fault)}`,
      );
      const places = windows.flatMap(({ after, before }) =>
        [after?.place ?? [], before?.place ?? []].flat(),
      );
      const text = `${joinWithAnd(names)} must start ${limits}`;
      return { label: 'Window', text, places: isAlone ? places : [] };
    },
  );
}

/** Returns the facts about a failure, the most telling first. */
export function evidenceOf(record: NarratedRun): Evidence[] {
  const { cause, scenario } = record;
  if (cause === undefined) return [];
  const { change, failing, passing, underFault } = cause.comparison ?? {};
  const ran = (label: string, places: readonly string[] = []): Evidence => ({
    label,
    text: places.map((place) => shortPlace(cause, place)).join(', '),
    // After several faults, such lines are mostly the recovery from them.
    places: scenario.faults.length > 1 ? [] : places,
  });
  const steps = (list: readonly CauseStep[] = []): string =>
    list.map((step) => describeStep(cause, step)).join(', then ');
  // A shrunk failure needs each of its faults, and a run without one of several soon goes its own way.
  const instead = scenario.faults.length > 1 ? '' : steps(passing?.steps);
  const pass =
    instead === ''
      ? scenario.faults.length > 0
        ? ''
        : (change ?? '')
      : `${String(change)}, and has ${instead}`;
  return [
    ran('Only the failure ran', failing?.places),
    ran('Ran only under the fault', underFault),
    ...describeWindows(record, cause),
    { label: 'First difference', text: steps(failing?.steps.slice(0, 1)), places: [] },
    { label: 'A run passes', text: pass, places: [] },
    ran('Only the pass ran', passing?.places),
  ].flatMap((fact) => (fact.text === '' ? [] : { ...fact, text: escapeInvisible(fact.text) }));
}
