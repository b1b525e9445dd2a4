// @module-tag search

import { expect, it, onTestFinished } from 'vitest';
import { runs } from '../../support/runs.ts';
import { compileKvpaxos } from './compiled-store.ts';
import { casesOf, firstFailure, fixtureSystem } from './nodes.ts';

it('kvpaxos maelstrom passes generated cases in which nodes are killed', async () => {
  const args = [await compileKvpaxos(), 'maelstrom', '--dir', 'data'];
  const system = fixtureSystem('', { bin: process.execPath, nemesis: ['kill'], args });
  const running = await system.start('sim');
  onTestFinished(() => running.stop());
  expect(await firstFailure(running, await casesOf(system), runs(100))).toBeNull();
});

it('a failure of a Raft node has the same trace in every replay', async () => {
  const system = fixtureSystem('raft.cjs', { nemesis: ['partition'], args: ['--bug', 'forgets'] });
  const running = await system.start('sim');
  onTestFinished(() => running.stop());
  const failure = await firstFailure(running, await casesOf(system), 300);
  if (failure === null) throw new Error('No generated case found the bug');
  for (let replay = 0; replay < runs(50); replay++) {
    expect((await running.execute({ ...failure.scenario })).traceHash).toBe(failure.traceHash);
  }
});
