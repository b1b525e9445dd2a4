// Checks that each scripted corner case still reaches the situation that random cases miss.

import { expect, it } from 'vitest';
import { isNextConfiguration } from '../../src/kvpaxos/protocol/command.ts';
import { HELD_UNITS, scaleLimit } from '../../src/kvpaxos/protocol/limits.ts';
import type { Input } from '../../src/kvpaxos/replica/io.ts';
import type { Replica } from '../../src/kvpaxos/replica/replica.ts';
import { mayCampaign } from '../../src/kvpaxos/replica/replica.ts';
import { CORRECT_CODE } from '../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { savedScenario } from './saved-scenario.ts';
import { aroundStep, kindOf, simulateWith, withReplicaEffects } from './planted-bugs.ts';

const crafted = (name: string) => savedScenario(`../../scenarios/crafted/${name}.yaml`);

it.each<[string, string, (replica: Replica, input: Input) => boolean]>([
  [
    'full-acceptors',
    'a proposal arrives at an acceptor that holds too much data',
    ({ acceptor, settings }, input) =>
      kindOf(input) === 'accept' && acceptor.openUnits >= scaleLimit(HELD_UNITS, settings),
  ],
  [
    'empty-successor',
    'the leader hands over to a replica that may not campaign',
    (replica, input) => kindOf(input) === 'transfer' && !mayCampaign(replica),
  ],
])('in the scenario %s, %s', (name, _, isReached) => {
  let hasReached = false;
  const observe = aroundStep((replica, input, step) => {
    hasReached ||= isReached(replica, input);
    return step();
  });
  expect(checkRun(simulateWith(observe, crafted(name))).verdict).toBe('linearizable');
  expect(hasReached).toBe(true);
});

it('in the scenario void-configuration, a replica executes a configuration that is not the next one', () => {
  let hasReached = false;
  const observe = aroundStep((replica, _, step) => {
    const { configuration, log } = replica;
    const from = log.nextToApply;
    const result = step();
    hasReached ||= [...log.decided].some(
      ([slot, command]) =>
        slot >= from &&
        slot < log.nextToApply &&
        command.kind === 'configure' &&
        configuration !== null &&
        command.configuration.number <= configuration.number + 1 &&
        !isNextConfiguration(command, configuration),
    );
    return result;
  });
  const outcome = simulateWith(observe, crafted('void-configuration'));
  expect([checkRun(outcome).verdict, hasReached]).toEqual(['linearizable', true]);
});

it('the scenario second-life fails if a replica keeps a log that may have lost data', () => {
  const bug = withReplicaEffects((effects, input) =>
    input.kind === 'start' ? effects.filter(({ kind }) => kind !== 'rewrite') : effects,
  );
  expect(checkRun(simulateWith(bug, crafted('second-life'))).verdict).toBe('violation');
});

it('the scenario overtaken-by-one fails if a leader ignores a decision for its next slot', () => {
  const { rules } = CORRECT_CODE;
  const isOvertaken: typeof rules.isOvertaken = (slot, decided, nextSlot, proposed) =>
    slot !== nextSlot && rules.isOvertaken(slot, decided, nextSlot, proposed);
  const code = { ...CORRECT_CODE, rules: { ...rules, isOvertaken }, checksEarlyWarnings: true };
  expect(checkRun(simulate(crafted('overtaken-by-one'), code)).verdict).toBe('violation');
});
