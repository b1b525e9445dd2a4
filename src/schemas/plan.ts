// Schemas for a campaign's plan: how much of it ran, and the observations from which it grew.

import * as z from 'zod';
import { crashPointSchema, tornStateSchema } from '../lab/faults/server-faults.ts';
import { PHASES } from '../lab/plan/observation.ts';
import { count } from '../lab/scenario/schema-parts.ts';

const rowSchema = z.strictObject({
  place: z.string().describe('The point in the program, or the dependency.'),
  fault: z.string().describe('The fault, with its duration if that was learned.'),
  planned: count('Planned cases.'),
  run: count('Cases that ran.'),
  missed: count('Cases that ran, but did not reach their point.'),
  cost: count('Estimated cost of one case, as a multiple of the cheapest case.'),
});

export const planCoverageSchema = z
  .strictObject({
    rows: z.array(rowSchema).readonly(),
    isGrowing: z.boolean().describe('Whether the remaining cases may add further rows.'),
    gaps: z.array(z.string()).readonly().describe('Faults that even the finished plan lacks.'),
  })
  .describe('The plan of a campaign on simulated servers.');

const entitySchema = z.strictObject({
  positions: z.record(z.string(), count('The position among the results of one kind.')),
  workflow: z.array(z.string()),
  ageMs: z.number(),
  calls: count('Calls from this site for the entity.'),
});

const stepSchema = z.strictObject({
  node: count('The node that made the call.'),
  phase: z.enum(PHASES),
  point: crashPointSchema,
  atMs: z.number(),
  timeMs: z.number(),
  operations: count('Operations that had started.'),
  shape: z.string(),
  isIdle: z.literal(true).optional(),
  request: z.strictObject({ peer: count('The receiver.'), label: z.string() }).optional(),
  entity: entitySchema.optional(),
  lost: tornStateSchema.optional(),
});

const diskSchema = z.strictObject({
  changes: count('Unsynced directory changes.'),
  files: z.array(z.strictObject({ sectors: count('Unsynced sectors.'), overwrites: z.boolean() })),
});

const fileCallsSchema = stepSchema
  .pick({ node: true, point: true })
  .extend({ calls: count('Calls from this site.'), disks: z.array(diskSchema) });

export const observationSchema = z.strictObject({
  nodeNames: z.array(z.string()),
  steps: z.array(stepSchema),
  timersMs: z.record(z.string(), z.number()),
  shortestTimeoutMs: z.number().optional(),
  pollMs: z.number().optional(),
  stateFields: z.array(z.string()).optional(),
  events: count('Simulated events.'),
  endMs: z.number(),
  canTear: z.boolean().nullable(),
  files: z.array(fileCallsSchema).optional(),
  struck: z.array(z.string()).optional(),
});
