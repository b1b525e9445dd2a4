// Words the evidence for the cause of a failure. Code and data are in backticks.

import { escapeInvisible } from '../../base/escape-invisible.ts';
import { formatTime } from '../../base/numbers.ts';
import type { Cause, CauseStep, FaultWindow } from '../run/cause.ts';
import { nameFault, splitPlace } from '../run/cause.ts';
import type { RunEvent } from './events.ts';
import type { NarratedRun } from './narrator.ts';
import { describeFault, describeNoise } from './descriptions.ts';
import { faultEvents } from './untraced.ts';

const CODE_MAX = 76;
const FAULTS_MAX = 6;

function quote(text: string): string {
  const short = text.length > CODE_MAX ? `${text.slice(0, CODE_MAX)}…` : text;
  return short.includes('`') ? `\`\` ${short} \`\`` : `\`${short}\``;
}

/** Leaves out the directory, unless another file in the evidence has the same name. */
export function shortPlace({ source }: Cause, place: string): string {
  const nameOf = (path: string): string => path.replace(/.*\//, '');
  const [file] = splitPlace(place);
  const files = Object.keys(source).map((other) => splitPlace(other)[0]);
  return files.some((other) => other !== file && nameOf(other) === nameOf(file))
    ? place
    : nameOf(place);
}

export const describeRepeats = ({ repeats }: CauseStep): string =>
  repeats === undefined
    ? ''
    : `${String(repeats.times)} times until ${formatTime(repeats.untilMs)}`;

const locate = (cause: Cause, { place }: CauseStep): string =>
  place === undefined ? '' : ` (${shortPlace(cause, place)})`;

function describeStep(cause: Cause, step: CauseStep): string {
  const { node, peer, text, reply, problem } = step;
  const actors = peer === undefined ? node : `${node} → ${peer}`;
  const exchange = quote(text) + (reply ? ` ⇒ ${quote(reply)}` : '');
  const notes = [exchange, problem, describeRepeats(step)].filter(Boolean);
  return escapeInvisible(`${actors} ${notes.join(', ')}${locate(cause, step)}`);
}

/** Returns the steps that handled the values of the failure, as events of its story. */
export function stepEvents({ cause }: NarratedRun): RunEvent[] {
  if (cause === undefined) return [];
  return cause.steps.map((step) => ({
    kind: 'other',
    atMs: step.atMs,
    text: describeStep(cause, step),
    isFailure: false,
    step,
  }));
}

function describeWindow(record: NarratedRun, cause: Cause, window: FaultWindow): string {
  const limits = (['after', 'before'] as const).flatMap((side) => {
    const step = window[side];
    if (step === undefined) return [];
    const name = quote(step.text).replace(/^(`+ ?)(reply to )/, '$2$1');
    return `${side} ${step.node}'s ${name}${locate(cause, step)}`;
  });
  const { scenario } = record;
  const name = scenario.faults.length > 1 ? nameFault(scenario, record, window.fault) : 'fault';
  return `the ${name} must start ${limits.join(' and ')}`;
}

function describeFaults(record: NarratedRun): string[] {
  const { scenario, plugin, trace } = record;
  const faults =
    trace === null
      ? faultEvents(record).flatMap((event) => (event.kind === 'other' ? event.text : []))
      : scenario.faults.map((fault) => describeFault(plugin, fault));
  const more = faults.length > FAULTS_MAX ? [`and ${String(faults.length - FAULTS_MAX)} more`] : [];
  if (faults.length > 0 || record.cause === undefined)
    return [...faults.slice(0, FAULTS_MAX), ...more];
  return [scenario.noise === null ? 'none' : `none, but ${describeNoise(scenario.noise, false)}`];
}

type Evidence = readonly [label: string, text: string];

function describeComparison(cause: Cause): Evidence[] {
  if (cause.comparison === undefined) return [];
  const { change, failing, passing, underFault = [] } = cause.comparison;
  const steps = (list: readonly CauseStep[]): string =>
    list.map((step) => describeStep(cause, step)).join(', then ');
  const lines = (places: readonly string[]): string =>
    places
      .map(
        (place) =>
          shortPlace(cause, place) +
          (cause.source[place] ? ` ${quote(cause.source[place].trim())}` : ''),
      )
      .join(', ');
  return [
    ['First difference', steps(failing.steps.slice(0, 1))],
    [
      'A run passes',
      change + (passing.steps.length === 0 ? '' : `, and has ${steps(passing.steps)}`),
    ],
    ['Only the failure ran', lines(failing.places)],
    ['Ran only under the fault', lines(underFault)],
    ['Only the pass ran', lines(passing.places)],
  ];
}

/** Returns labeled facts about a failure. The first ones name its faults. */
export function evidenceOf(record: NarratedRun): Evidence[] {
  const { cause, judgement } = record;
  if (judgement.verdict !== 'violation') return [];
  const facts: Evidence[] = describeFaults(record).map((text) => ['Fault', text]);
  if (cause !== undefined) {
    for (const window of cause.windows)
      facts.push(['Window', describeWindow(record, cause, window)]);
    facts.push(...describeComparison(cause));
  }
  return facts.flatMap(([label, text]) => (text === '' ? [] : [[label, escapeInvisible(text)]]));
}

export const causeLines = (record: NarratedRun): string[] =>
  evidenceOf(record).map(([label, text]) => `${label}: ${text}`);
