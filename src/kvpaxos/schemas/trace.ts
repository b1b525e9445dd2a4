// The schema of the trace in a run record. It validates the fields that narratives and reports use,
// and passes all other fields through unchanged.

import * as z from 'zod';
import type { TraceEntry } from '../../lab/run/outcome.ts';
import { count } from '../../lab/scenario/schema-parts.ts';
import { assertSameType } from '../../lab/scenario/schema.ts';
import { kvOperationSchema } from './operation.ts';
import { MESSAGES } from '../protocol/message-descriptors.ts';
import type { Message } from '../protocol/message.ts';

const ballot = z.looseObject({ round: count('Round.'), replica: count('Proposer.') });
const life = count(
  'Acceptor generation. A new generation is not bound by the promises of earlier generations.',
);
const configuration = z
  .looseObject({
    number: count('Sequence number of the configuration.'),
    voters: z.array(z.looseObject({ replica: count('Replica ID.'), life })),
    phase1: count('Number of promises required before proposing.'),
    phase2: count('Number of acceptances required to choose a value.'),
    format: z.literal([1, 2, 3, 4]),
  })
  .meta({ id: 'configuration', description: 'The voters and quorum sizes.' });
const command = z
  .discriminatedUnion('kind', [
    z.looseObject({ kind: z.literal('noop') }),
    z.looseObject({
      kind: z.literal('request'),
      client: count('Client session.'),
      request: count('Request number within the session, starting at 1.'),
      operation: kvOperationSchema,
    }),
    z.looseObject({
      kind: z.literal('register'),
      client: count('Client session.'),
      timeMs: z.number().describe("The proposer's clock."),
    }),
    z.looseObject({ kind: z.literal('configure'), configuration }),
  ])
  .meta({ id: 'command', description: 'The command in a log slot.' });
const slot = count('Slot.');
const entry = z.looseObject({ slot, command });

const ballotFields = { ballot };
const acceptorFields = { ballot, life };
const fromSlot = { fromSlot: count('First slot.') };
const clientFields = {
  client: count('Client session.'),
  request: count(
    'Request number within the session, starting at 1. Request 0 is the registration.',
  ),
};
const header = z.looseObject({ slot, configuration, chunks: count('Number of snapshot chunks.') });
const index = count('Index of the snapshot chunk.');
const report = z.looseObject({ slot, ballot, command: command.nullable() });

/** Schemas for the message fields that narratives and reports use. */
const validatedMessages = [
  z.looseObject({ kind: z.literal('canvass'), ...ballotFields }),
  z.looseObject({ kind: z.literal('support'), ...acceptorFields }),
  z.looseObject({ kind: z.literal('prepare'), ...ballotFields, ...fromSlot }),
  z.looseObject({
    kind: z.literal('promise'),
    ...acceptorFields,
    ...fromSlot,
    accepted: z.array(report),
  }),
  z.looseObject({ kind: z.literal('accept'), ...ballotFields, entries: z.array(entry) }),
  z.looseObject({ kind: z.literal('accepted'), ...acceptorFields, slots: z.array(slot) }),
  z.looseObject({ kind: z.literal('nack'), ...ballotFields, promised: ballot }),
  z.looseObject({ kind: z.literal('heartbeat'), ...ballotFields, round: count('Round.') }),
  z.looseObject({ kind: z.literal('heard'), ...acceptorFields, round: count('Round.') }),
  z.looseObject({ kind: z.literal('catch-up'), ...fromSlot }),
  z.looseObject({ kind: z.literal('decided'), ...fromSlot, commands: z.array(command) }),
  z.looseObject({ kind: z.literal('snapshot'), header, index }),
  z.looseObject({ kind: z.literal('snapshot-next'), slot, index }),
  z.looseObject({ kind: z.literal('join'), life, ...fromSlot }),
  z.looseObject({ kind: z.literal('read-index'), id: count('ID of the read-index request.') }),
  z.looseObject({ kind: z.literal('read-at'), id: count('ID of the read-index request.'), slot }),
  z.looseObject({ kind: z.literal('transfer'), ...ballotFields }),
  z.looseObject({ kind: z.literal('register'), ...clientFields }),
  z.looseObject({ kind: z.literal('request'), ...clientFields, operation: kvOperationSchema }),
  z.looseObject({ kind: z.literal('read'), ...clientFields, key: z.string(), mode: z.string() }),
  z.looseObject({
    kind: z.literal('change'),
    ...clientFields,
    change: z.looseObject({ kind: z.string() }),
  }),
  z.looseObject({ kind: z.literal('registered'), ...clientFields }),
  z.looseObject({ kind: z.literal('reply'), ...clientFields }),
  z.looseObject({ kind: z.literal('redirect'), ...clientFields }),
  z.looseObject({ kind: z.literal('busy'), ...clientFields }),
  z.looseObject({ kind: z.literal('refused'), ...clientFields, reason: z.string() }),
  z.looseObject({ kind: z.literal('expired'), ...clientFields }),
  z.looseObject({ kind: z.literal('changed'), ...clientFields }),
  z.looseObject({ kind: z.literal('unchanged'), ...clientFields, reason: z.string() }),
] as const;

const validatedKinds: ReadonlySet<string> = new Set(
  validatedMessages.map(({ shape }) => shape.kind.value),
);
const otherMessages = (Object.keys(MESSAGES) as Message['kind'][])
  .filter((kind) => !validatedKinds.has(kind))
  .map((kind) => z.looseObject({ kind: z.literal(kind) }));

const messageSchema = z.discriminatedUnion('kind', [...validatedMessages, ...otherMessages]).meta({
  id: 'message',
  description: 'A message between replicas, or between a replica and a client.',
});

const effectSchema = z.discriminatedUnion('kind', [
  z.looseObject({ kind: z.literal('persist') }),
  z.looseObject({ kind: z.literal('rewrite') }),
  z.looseObject({ kind: z.literal('save-snapshot'), snapshot: z.looseObject({ header }) }),
  z.looseObject({ kind: z.literal('send'), to: count('Receiver.'), message: messageSchema }),
  z.looseObject({ kind: z.literal('reply'), message: messageSchema }),
  z.looseObject({ kind: z.literal('timer'), timer: z.string() }),
  z.looseObject({ kind: z.literal('halt'), reason: z.string() }),
  z.looseObject({ kind: z.literal('self'), message: messageSchema }),
  z.looseObject({ kind: z.literal('live'), life }),
  z.looseObject({ kind: z.literal('lead'), ballot, configuration }),
  z.looseObject({ kind: z.literal('follow') }),
  z.looseObject({ kind: z.literal('decide'), slot, command }),
  z.looseObject({ kind: z.literal('apply'), slot }),
  z.looseObject({ kind: z.literal('install'), slot }),
  z.looseObject({ kind: z.literal('configure'), configuration }),
  z.looseObject({ kind: z.literal('mark'), mark: z.string() }),
]);

const outcomeSchema = z.discriminatedUnion('kind', [
  z.looseObject({ kind: z.literal('ok') }),
  z.looseObject({ kind: z.literal('fail'), reason: z.string() }),
  z.looseObject({ kind: z.literal('info'), reason: z.string() }),
]);

const request = count('Request number within the session, starting at 1.');
const sessionEffectSchema = z.discriminatedUnion('kind', [
  z.looseObject({ kind: z.literal('send'), to: count('Receiver.'), message: messageSchema }),
  z.looseObject({ kind: z.literal('timer'), timer: z.string(), request }),
  z.looseObject({ kind: z.literal('complete'), request, outcome: outcomeSchema }),
  // Old runs omit `target`.
  z.looseObject({ kind: z.literal('over'), target: count('The next replica to try.').default(0) }),
]);

const sessionInputSchema = z.discriminatedUnion('kind', [
  z.looseObject({
    kind: z.literal('invoke'),
    request,
    operation: kvOperationSchema,
    read: z.string(),
  }),
  z.looseObject({ kind: z.literal('message'), from: count('Sender.'), message: messageSchema }),
  z.looseObject({ kind: z.literal('timer'), timer: z.string(), request }),
]);

const diskSchema = z.looseObject({
  records: z.array(z.looseObject({ kind: z.string() })),
  snapshot: z.looseObject({ header }).nullable(),
  compactedTo: slot,
  isDoubtful: z.boolean(),
});

const inputSchema = z.discriminatedUnion('kind', [
  z.looseObject({ kind: z.literal('start'), disk: diskSchema }),
  z.looseObject({ kind: z.literal('message'), from: count('Sender.'), message: messageSchema }),
  z.looseObject({ kind: z.literal('client'), message: messageSchema }),
  z.looseObject({ kind: z.literal('timer'), timer: z.string() }),
  z.looseObject({ kind: z.literal('durable') }),
  z.looseObject({ kind: z.literal('snapshot-durable'), slot }),
  z.looseObject({ kind: z.literal('disk-failed'), reason: z.string() }),
]);

const atMs = z.number().describe('Virtual milliseconds.');
const sent = z.array(
  z.strictObject({
    frame: count('ID of the message within the run.'),
    to: z.string(),
    arrivals: z
      .array(z.number())
      .describe('Arrival times: none if the message was dropped, two if it was duplicated.'),
    because: z.enum(['sent', 'noise', 'fault', 'override', 'down']),
    isHeld: z
      .exactOptional(z.literal(true))
      .describe('A fault held the message until its last arrival.'),
  }),
);
const frame = count('ID of the message that this step received.').nullable();

const hello = z
  .exactOptional(
    z
      .strictObject({
        addresses: z.array(count('Number of times that the replica has moved.')),
        settings: z.exactOptional(
          z.strictObject({
            sessionTtlMs: count('Session TTL, in milliseconds.'),
            pipelineMax: count('Maximum number of unacknowledged requests.'),
          }),
        ),
      })
      .nullable(),
  )
  .describe("The replica's description of the cluster, or null if the replica has stopped.");

const link = z
  .exactOptional(
    z.strictObject({ peer: count('Replica at the other end.'), isUp: z.boolean(), hello }),
  )
  .describe('A connection that broke or was reestablished. If present, it replaces the input.');

export const traceEntrySchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('replica'),
    step: count('Step number.'),
    atMs,
    replica: count('Replica that executes the step.'),
    input: inputSchema,
    link,
    frame,
    effects: z.array(effectSchema),
    sent,
  }),
  z.strictObject({
    kind: z.literal('client'),
    step: count('Step number.'),
    atMs,
    session: count("Session ID, which is the client's process ID at the start of the session."),
    input: sessionInputSchema,
    link,
    frame,
    effects: z.array(sessionEffectSchema),
    sent,
  }),
  z.strictObject({
    kind: z.literal('fault'),
    atMs,
    fault: count('Index of the fault in the scenario.'),
    phase: z.enum(['begin', 'end']),
    replica: count('Replica that the fault affected.').nullable(),
  }),
  z.strictObject({
    kind: z.literal('lost'),
    atMs,
    frame: count('ID of the message within the run.'),
    because: z.enum(['partition', 'crash', 'unreadable']),
  }),
]);

type Kind<T> = T extends { readonly kind: infer K } ? K : never;
type ParsedEntry = z.output<typeof traceEntrySchema>;
type StepOf<T, K extends 'replica' | 'client'> = Extract<T, { readonly kind: K }>;
type InputOf<T, K extends 'replica' | 'client'> =
  StepOf<T, K> extends { readonly input: infer I } ? I : never;
type EffectOf<T, K extends 'replica' | 'client'> =
  StepOf<T, K> extends { readonly effects: readonly (infer E)[] } ? E : never;

assertSameType<Kind<ParsedEntry>, TraceEntry['kind']>(true);
assertSameType<Kind<InputOf<ParsedEntry, 'replica'>>, Kind<InputOf<TraceEntry, 'replica'>>>(true);
assertSameType<Kind<EffectOf<ParsedEntry, 'replica'>>, Kind<EffectOf<TraceEntry, 'replica'>>>(true);
assertSameType<Kind<InputOf<ParsedEntry, 'client'>>, Kind<InputOf<TraceEntry, 'client'>>>(true);
assertSameType<Kind<EffectOf<ParsedEntry, 'client'>>, Kind<EffectOf<TraceEntry, 'client'>>>(true);
