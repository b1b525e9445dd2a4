// Reads and writes run records, which hold the scenario, history, check result and trace of one
// run.

import * as z from 'zod';
import { triggerSchema } from '../lab/faults/schema-parts.ts';
import { crashPointSchema } from '../lab/faults/server-faults.ts';
import type { RunFailure } from '../lab/run/outcome.ts';
import type { RunCheckResult } from '../lab/run/check-run.ts';
import type { RunRecord } from '../lab/run/record.ts';
import { SYSTEM_RUN_FORMAT } from '../lab/run/record.ts';
import { count } from '../lab/scenario/schema-parts.ts';
import { ALL_GUARANTEES } from '../lab/scenario/guarantee.ts';
import {
  assertSameType,
  TRACE_FIELDS,
  traceHashSchema,
  verdictSchema,
} from '../lab/scenario/schema.ts';
import { systemScenarioSchema } from './system-scenario.ts';
import { anyEventSchema } from './event.ts';
import { causeSchema, leaderChangeSchema } from './cause.ts';
import { withoutSecrets } from '../lab/run/secrets.ts';
import { threadDumpsSchema } from './threads.ts';

const locationFields = {
  replica: z
    .int()
    .describe('Replica on which the failure was detected, or -1 for the whole system.'),
  atMs: z.number().describe('Virtual milliseconds.'),
  step: count('Step number.'),
  detail: z.string(),
};

// Accept any ID, because a stored record may name an invariant that this version does not have.
type InvariantId = (RunFailure & { readonly kind: 'invariant' })['id'];
const invariantId = z
  .string()
  .describe('ID of the violated invariant.') as unknown as z.ZodType<InvariantId>;

const origin = z
  .exactOptional(
    z.strictObject({
      error: z.string(),
      site: z.exactOptional(z.string()),
      code: z.exactOptional(z.string()),
    }),
  )
  .describe('The error, the file:line and a hash of that line, which tell one crash from another.');

const subject = z
  .exactOptional(
    z.strictObject({
      slot: z.exactOptional(z.int()),
      ballots: z.exactOptional(z.array(z.string())),
      invokedMs: z.exactOptional(z.number()),
    }),
  )
  .describe('The log slot, ballots or slow operation that the failure concerns.');

const states = z
  .exactOptional(
    z.strictObject({
      summary: z.string(),
      columns: z.array(z.strictObject({ name: z.string(), differs: z.boolean() })),
      rows: z.array(z.strictObject({ name: z.string(), cells: z.array(z.string()) })),
    }),
  )
  .describe('The states that violate the invariant, as a table.');

const failureSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('invariant'),
    id: invariantId,
    ...locationFields,
    subject,
    states,
  }),
  z.strictObject({
    kind: z.literal('crash'),
    ...locationFields,
    isRestarted: z.exactOptional(z.literal(true)).describe('The server was restarted.'),
    isEndless: z.exactOptional(z.literal(true)).describe('The server was in an endless loop.'),
    isExit: z.exactOptional(z.literal(true)).describe('The failure is the exit of a server.'),
    origin,
  }),
  z.strictObject({
    kind: z.literal('liveness'),
    atMs: locationFields.atMs,
    detail: locationFields.detail,
    subject,
    origin,
  }),
]);

const guaranteeResultSchema = z.strictObject({
  guarantee: z.enum(ALL_GUARANTEES),
  verdict: z.enum(['holds', 'violation', 'unknown']),
  explanation: z.string(),
  core: z.array(count('Index of a conflicting operation.')),
});

const gaveUpSchema = z
  .strictObject({
    statesMax: count('Maximum number of states that each check could explore.'),
    keys: z.exactOptional(
      z.strictObject({
        all: count('Number of keys in the history.'),
        open: count('Number of keys without a verdict.'),
      }),
    ),
  })
  .describe('Progress of the checker. Present only if it gave up.');

export const checkResultSchema = z.strictObject({
  verdict: verdictSchema,
  anomaly: z
    .string()
    .nullable()
    .describe(
      'Type of failure: invariant:ID, crash, liveness, guarantee:NAME, isolation:NAME, rule:NAME, or the name of a history anomaly.',
    ),
  signature: z.string().nullable().describe('Failure signature, or null if the run did not fail.'),
  explanation: z.string(),
  core: z.array(count('Index of a conflicting operation.')),
  witness: z
    .array(count('Index of an operation.'))
    .nullable()
    .describe('A valid linearization of the history.'),
  guarantees: z
    .exactOptional(z.array(guaranteeResultSchema))
    .describe(
      'Verdict per guarantee. Present if guarantees other than linearizability were checked.',
    ),
  gaveUp: z.exactOptional(gaveUpSchema),
});

const recordedMessageSchema = z.strictObject({
  from: z.string().describe('Sender.'),
  to: z.string(),
  type: z.string(),
  content: z.string().describe('Human-readable message content.'),
  sentMs: z.number().describe('Virtual milliseconds.'),
  arrivals: z
    .array(
      z.strictObject({
        atMs: z.number(),
        lost: z.exactOptional(z.enum(['partition', 'crash', 'late'])),
      }),
    )
    .describe('Deliveries of the message: none if it was dropped, two if it was duplicated.'),
});

const periodSchema = z.strictObject({
  fault: count('Index of the fault in the scenario.'),
  fromMs: z.number(),
  toMs: z
    .number()
    .nullable()
    .describe('End time in milliseconds, or null if the fault lasted until the end of the run.'),
  replica: z.exactOptional(count('Replica that the fault affected.').nullable()),
  point: z.exactOptional(crashPointSchema).describe('System call after which the node crashed.'),
  losses: z.exactOptional(z.array(z.string())).describe("What the fault did to the node's files."),
  lostFiles: z.exactOptional(z.array(z.string())).describe('Paths that a power loss affected.'),
});

const logLineSchema = z.strictObject({
  replica: count('Node that printed the line.'),
  atMs: z.number().describe('Time at which linlab received the line, in milliseconds.'),
  text: z.string(),
});

const loggedErrorSchema = z.strictObject({
  replica: count('Node that printed the error.'),
  atMs: z.number().describe('Time of the first occurrence, in milliseconds.'),
  count: count('Occurrences on that node.'),
  lines: z.array(z.string()),
});

const stateChangeSchema = z.strictObject({
  atMs: z.number(),
  replica: count('Node whose state changed.'),
  fields: z
    .record(z.string(), z.string().nullable())
    .describe('New values as text. Null marks a removed field.'),
});

const observationFields = {
  nodeNames: z
    .exactOptional(z.array(z.string()))
    .describe('Name of each node, by its index in the scenario.'),
  responders: z
    .exactOptional(z.array(count('Node index.').nullable()))
    .describe('Node that responded to each operation, in invocation order.'),
  leaders: z.exactOptional(z.array(leaderChangeSchema)).describe('Observed changes of leader.'),
  stateChanges: z
    .exactOptional(z.array(stateChangeSchema))
    .describe('Observed changes in the state of the nodes.'),
  property: z
    .exactOptional(z.string())
    .describe('The checked property, if it is not linearizability.'),
  waitedMs: z
    .exactOptional(z.number())
    .describe('How long the run waited for the system to settle.'),
  hasLateReads: z
    .exactOptional(z.literal(true))
    .describe('Whether the results of the final reads outlasted a wait for late writes.'),
  firedTriggers: z
    .exactOptional(
      z.array(
        z.strictObject({
          trigger: triggerSchema,
          atMs: z.number(),
          replica: z.exactOptional(z.int()),
        }),
      ),
    )
    .describe('The events that faults and operations on servers have waited for.'),
  dispatches: z
    .exactOptional(
      z.array(
        z.strictObject({
          client: z.int(),
          operation: z.int(),
          node: z.int(),
          waitedMs: z.number(),
        }),
      ),
    )
    .describe(
      "The scenario's invoked operations in order, each with its first node and its wait for an event.",
    ),
  expiredWaits: z
    .exactOptional(
      z.array(
        z.strictObject({
          client: count('Index of the client in the scenario.'),
          operation: count("Index of the client's operation."),
          atMs: z.number(),
          waitedMs: z.number(),
        }),
      ),
    )
    .describe('Operations that started although their event had not occurred.'),
  programs: z
    .exactOptional(z.array(z.strictObject({ command: z.string(), variables: z.array(z.string()) })))
    .describe('Command of each real server, and the names of the variables that it sets.'),
  serverVersion: z.exactOptional(z.string()).describe('The version that the definition states.'),
  finalIsolation: z
    .exactOptional(z.strictObject({ fromMs: z.number(), replicas: z.array(count('Node index.')) }))
    .describe('Nodes that the liveness check cut off from the others.'),
};

export const createRunSchema = <
  F extends string,
  S extends z.ZodType,
  E extends z.ZodType,
  T extends z.ZodType,
>(
  format: F,
  scenario: S,
  event: E,
  traceEntry: T,
) =>
  z.strictObject({
    format: z.literal(format),
    system: z.string().describe('The system under test.'),
    host: z.enum(['sim', 'zeromq', 'live']),
    protocolVersion: count(
      'Protocol version. Trace hashes are comparable only within one version.',
    ),
    commit: z
      .exactOptional(z.string())
      .describe('Git commit at the time of the run. The suffix -dirty marks uncommitted changes.'),
    scenario,
    judgement: checkResultSchema,
    history: z.array(event).describe('Invocations and responses that the clients observed.'),
    failures: z.array(failureSchema),
    traceHash: traceHashSchema
      .nullable()
      .describe('Hash of all events of the run, or null on the live host.'),
    ...TRACE_FIELDS,
    steps: count('Total number of replica and client steps.'),
    isCutShort: z
      .exactOptional(z.literal(true))
      .describe('The run reached its step limit before finishing.'),
    undecided: z
      .exactOptional(z.string())
      .describe('Why the run is inconclusive even though no violation was found.'),
    virtualMs: z.number().describe('Virtual time of the last response.'),
    trace: z
      .array(traceEntry)
      .nullable()
      .describe('All steps of the run, or null if no trace was recorded.'),
    messages: z
      .exactOptional(z.array(recordedMessageSchema))
      .describe('All sent messages, for systems whose protocol linlab does not interpret.'),
    faultPeriods: z
      .exactOptional(z.array(periodSchema))
      .describe('Intervals in which faults were active, for runs without a trace.'),
    unusedOverrides: z
      .exactOptional(z.array(count('Index in the scenario.')))
      .describe('Overrides that affected no message, for replays without a trace.'),
    ...observationFields,
    cause: z
      .exactOptional(causeSchema)
      .describe('Evidence for the cause of a shrunk failure, with source code.'),
    log: z.exactOptional(z.array(logLineSchema)).describe('Log output of the nodes.'),
    loggedErrors: z
      .exactOptional(z.array(loggedErrorSchema))
      .describe('Errors that the nodes logged before a stall or an exit.'),
    threadDumps: threadDumpsSchema,
    isLogCut: z
      .exactOptional(z.literal(true))
      .describe('The log was truncated to the lines closest to the violation.'),
  });

/** Releases up to 0.4.0 left out the periods of servers if no fault had started. */
const migrateRun = <Run extends Pick<RunRecord, 'nodeNames' | 'faultPeriods'>>(run: Run): Run =>
  run.nodeNames && !run.faultPeriods ? { ...run, faultPeriods: [] } : run;

/** The schema of run records for systems that define their own operations and results. */
export const systemRunSchema = createRunSchema(
  SYSTEM_RUN_FORMAT,
  systemScenarioSchema,
  anyEventSchema,
  z.looseObject({ kind: z.string(), atMs: z.number() }),
)
  .overwrite(migrateRun)
  .meta({
    title: 'linlab run of any system',
  });

assertSameType<z.output<typeof failureSchema>, RunFailure>(true);
assertSameType<z.output<typeof checkResultSchema>, RunCheckResult>(true);

const MULTILINE_FIELDS: ReadonlySet<string> = new Set([
  'history',
  'trace',
  'messages',
  'log',
  'stateChanges',
]);

/** Serializes a run record as JSON without secrets, with one line per field, history event and trace step. */
export function formatRun({ nodeFiles: _, ...record }: RunRecord): string {
  const lines = Object.entries(withoutSecrets(record)).map(([key, value]: [string, unknown]) => {
    const isMultiline = MULTILINE_FIELDS.has(key) && Array.isArray(value);
    if (!isMultiline || value.length === 0) return `  "${key}": ${JSON.stringify(value)}`;
    const items = value.map((item) => `    ${JSON.stringify(item)}`);
    return `  "${key}": [\n${items.join(',\n')}\n  ]`;
  });
  return `{\n${lines.join(',\n')}\n}\n`;
}
