// Guesses the entity, such as an order, that each request of a node works on. An entity is a result that
// later operations refer to, and a request works on it if it contains its value. The guess only aims a case.

import type { SeenCall } from '../run/activity.ts';
import type { Operation } from '../run/operations.ts';
import type { RunOutcome } from '../run/outcome.ts';
import { fieldOf, formatReference, referencesIn } from '../run/references.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { WORK_WITHIN_MS } from './polls.ts';

export interface Entity {
  /** For each kind of operation that has returned one of its values, the position among those results. */
  readonly positions: Readonly<Record<string, number>>;
  /** The kinds of the operations that have created it or acted on it so far. */
  readonly workflow: readonly string[];
  /** The time since the latest of them started. */
  readonly ageMs: number;
  /** The number of calls that the site has made for it in that time, including this one. */
  readonly calls: number;
}

interface Acknowledged {
  readonly input: Operation;
  readonly output: unknown;
  readonly startMs: number;
}

/** One entity in one run. */
interface Workflow {
  readonly positions: Record<string, number>;
  readonly values: Set<string>;
  readonly operations: Acknowledged[];
}

function acknowledgedIn({ history }: RunOutcome): Acknowledged[] {
  const open = new Map<unknown, Omit<Acknowledged, 'output'>>();
  return history.flatMap(({ process, type, time, input, output }) => {
    if (type === 'invoke') open.set(process, { input: input as Operation, startMs: time });
    const started = open.get(process);
    return type === 'ok' && started ? { ...started, output } : [];
  });
}

/** Returns the strings and numbers in plain data. */
function valuesIn(data: unknown): string[] {
  if (typeof data === 'object' && data !== null) return Object.values(data).flatMap(valuesIn);
  return typeof data === 'number' || (typeof data === 'string' && data !== '') ? [`${data}`] : [];
}

function workflowsIn({ clients }: Scenario, outcome: RunOutcome): Workflow[] {
  const references = new Map(referencesIn(clients).map((each) => [formatReference(each), each]));
  const consumers = new Set(
    clients.flatMap(({ operations }) =>
      operations.flatMap(({ operation }) => (referencesIn(operation)[0] ? operation.kind : [])),
    ) as string[],
  );
  const workflows: Workflow[] = [];
  const counts = new Map<string, number>();
  for (const operation of references.size > 0 ? acknowledgedIn(outcome) : []) {
    const { kind } = operation.input;
    const position = counts.get(kind) ?? 0;
    counts.set(kind, position + 1);
    const produced = [...references.values()]
      .filter(({ $result }) => $result === kind)
      .flatMap((reference) => valuesIn(fieldOf(operation.output, reference)));
    const used = consumers.has(kind) ? valuesIn(operation.input) : [];
    const earlier = workflows.findLast(({ values }) => used.some((value) => values.has(value)));
    const workflow: Workflow = earlier ?? { positions: {}, values: new Set(), operations: [] };
    workflow.operations.push(operation);
    if (produced.length === 0) continue;
    workflow.positions[kind] = position;
    for (const value of produced) workflow.values.add(value);
    if (earlier === undefined) workflows.push(workflow);
  }
  return workflows;
}

const HTTP_HEADERS = / HTTP\/1\.1\r\n[^]*?\r\n\r\n/;

/** A value is no part of a longer word, no placeholder such as `$1`, and no constant as in `limit 1`. */
const patternOf = (value: string): RegExp =>
  new RegExp(`(?<![a-z\\d$]|[^=:] )${value.replaceAll(/\W/g, '\\$&')}(?![a-z\\d])`, 'i');

/** Returns a function that finds the workflow whose value comes first in a request. */
function matcherOf(workflows: readonly Workflow[]): (text: string) => Workflow | undefined {
  const patterns = workflows.flatMap((workflow) =>
    [...workflow.values].map((value) => ({ workflow, pattern: patternOf(value) })),
  );
  return (text) => {
    const content = text.replace(HTTP_HEADERS, '\n');
    return patterns
      .map(({ workflow, pattern }) => ({ workflow, index: content.search(pattern) }))
      .filter(({ index }) => index >= 0)
      .sort((left, right) => left.index - right.index)[0]?.workflow;
  };
}

/** Returns a function that gives the entity of one occurrence of a call, if it has one. */
export function entitiesOf(
  scenario: Scenario,
  outcome: RunOutcome,
): (call: SeenCall, nth: number) => Entity | undefined {
  const workflows = workflowsIn(scenario, outcome);
  if (workflows.length === 0) return () => undefined;
  const match = matcherOf(workflows);
  const mentions = (outcome.activity?.calls ?? []).flatMap(
    ({ replica, timesMs, requests, reply }) =>
      timesMs.flatMap((timeMs, nth) => {
        const workflow = reply ? undefined : match(requests?.[nth]?.text ?? '');
        return workflow ? { replica, timeMs, workflow } : [];
      }),
  );
  // A request without a value, such as a commit, continues the work of the one before it.
  const workflowAt = ({ replica }: SeenCall, atMs: number): Workflow | undefined => {
    const near = mentions
      .filter((each) => each.replica === replica && Math.abs(each.timeMs - atMs) <= WORK_WITHIN_MS)
      .sort((left, right) => left.timeMs - right.timeMs);
    return (near.findLast(({ timeMs }) => timeMs <= atMs) ?? near[0])?.workflow;
  };
  return (call, nth) => {
    const atMs = call.timesMs[nth] ?? 0;
    const workflow = workflowAt(call, atMs);
    const past = workflow?.operations.filter(({ startMs }) => startMs < atMs) ?? [];
    const latest = past.at(-1);
    if (workflow === undefined || latest === undefined) return undefined;
    const own = call.timesMs
      .slice(0, nth + 1)
      .filter((ms) => ms > latest.startMs && workflowAt(call, ms) === workflow);
    return {
      positions: workflow.positions,
      workflow: past.map(({ input }) => input.kind),
      ageMs: atMs - latest.startMs,
      calls: own.length,
    };
  };
}
