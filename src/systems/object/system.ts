// Adapts an in-process object to the `SystemUnderTest` interface. The object runs in virtual time.

import { COMMON_FAULTS } from '../../lab/faults/common.ts';
import { SERVER_FAULTS } from '../../lab/faults/server-faults.ts';
import type { AnyModel, Operations } from '../../lab/run/operations.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { HostError, IS_SYSTEM } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { BunError, isBun } from '../../platform/host.ts';
import { withContainment } from './contain.ts';
import type { AnyObject } from './definition.ts';
import { execute } from './run.ts';
import { refuseServerFields, triggersFor } from '../shared/triggers.ts';
import { withFixedKeyOrder } from '../shared/key-order.ts';
import { rejectSlowDisks } from '../../lab/run/slow-disks.ts';

/** The normalized fields that all kinds of system definition share. */
export interface SystemDescription extends Pick<
  SystemUnderTest,
  'name' | 'description' | 'expected' | 'marks' | 'progressWithinMs' | 'vocabulary'
> {
  readonly operations: Operations;
  readonly model: AnyModel;
}

/**
 * Rejects a scenario that contains an unsupported operation, which would otherwise be recorded as
 * an ordinary failed call.
 */
function checkOperations({ name, operations }: SystemDescription, { clients }: Scenario): void {
  for (const { operations: plannedOperations, oneShot } of clients) {
    if (oneShot)
      throw new HostError(
        'unsupported',
        `${name}: \`oneShot\` needs a server, not an in-process object. Use \`pipeline\``,
      );
    for (const { operation } of plannedOperations) {
      const problem = operations.problemWith(operation);
      if (problem !== null) throw new HostError('unsupported', `${name}: ${problem}`);
    }
  }
}

/** Rejects the faults of servers, which would otherwise act as ordinary outages of the dependencies. */
function checkFaults({ name }: SystemDescription, { faults }: Scenario): void {
  rejectSlowDisks(faults, `the in-process object ${name}`);
  const fault = faults.find(
    (each) => 'point' in each || (each.kind in SERVER_FAULTS && !(each.kind in COMMON_FAULTS)),
  );
  if (fault !== undefined)
    throw new HostError(
      'unsupported',
      `${name}: this ${fault.kind} fault needs a server, not an in-process object. Remove it from the scenario`,
    );
}

export function createObjectSystem(
  definition: SystemDescription,
  object: AnyObject,
): SystemUnderTest {
  const { name } = definition;
  return withContainment({
    ...definition,
    [IS_SYSTEM]: true,
    hosts: ['sim'],
    capabilities: { sim: { allowsWorkers: true } },
    faults: object.faults,
    // Drops and duplicates affect only dependencies that are wrapped with the `fails` option of
    // `slow()`.
    noise: ['delayMsMax', 'dropPerMille', 'duplicatePerMille'],
    nodes: 1,
    triggers: triggersFor(object.sometimes),
    start(host) {
      if (host !== 'sim') {
        throw new HostError(
          'unsupported',
          `${name} is an in-process object and cannot run on host ${host}. Use --host sim.`,
        );
      }
      if (isBun) throw new BunError('the virtual time of an object system');
      return Promise.resolve(
        withFixedKeyOrder(definition.operations, {
          execute: async (scenario, options) => {
            refuseServerFields(scenario);
            checkOperations(definition, scenario);
            checkFaults(definition, scenario);
            return execute(object, definition, scenario, options);
          },
          stop: () => Promise.resolve(),
        }),
      );
    },
  });
}
