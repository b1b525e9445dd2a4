// Refuses the triggers and targets that a definition of servers can never serve.

import { referencesOf } from '../../lab/scenario/references.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { refuseField } from '../shared/triggers.ts';
import type { ProcessDefinition } from './definition.ts';

/** Throws a HostError that names the field. */
export function requireReportedEvents(
  scenario: Scenario,
  { name, state, sometimes = {} }: ProcessDefinition,
): void {
  for (const { path, after, target, targetPath, fault } of referencesOf(scenario)) {
    if (after === undefined) continue;
    const refuseEvent = (because: string): void =>
      refuseField(
        [...path, 'after', 'event'],
        `an event other than ${after.event}, because ${because}`,
      );
    if (fault === undefined && (after.event === 'sends' || after.event === 'syncs'))
      refuseEvent('servers do not report it');
    if (after.event === 'changes' && state === undefined) refuseEvent(`${name} has no \`state\``);
    if (
      target === 'event' &&
      after.event === 'marks' &&
      typeof sometimes[after.mark] === 'function'
    )
      refuseField(
        targetPath,
        `a target other than event, because the coverage point "${after.mark}" is a condition on all nodes`,
      );
  }
}
