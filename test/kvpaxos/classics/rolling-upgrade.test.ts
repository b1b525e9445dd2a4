// During a rolling upgrade to a new format, the cluster must stay available and no replica may send
// a message that its peer cannot decode.

import { expect, test } from 'vitest';
import { NEWEST_FORMAT } from '../../../src/kvpaxos/protocol/configuration.ts';
import type { CoveragePoint } from '../../../src/kvpaxos/replica/coverage-points.ts';
import { countOutcomes, expectAgreement, readsOf, runCrafted } from './observe.ts';

test('a rolling upgrade reaches the newest format without unreadable messages or failed operations', () => {
  const run = runCrafted('rolling-upgrade');
  const { outcome, steps, replicas } = run;
  const lossReasons = (outcome.trace ?? []).flatMap((entry) =>
    entry.kind === 'lost' ? [entry.because] : [],
  );
  expect(lossReasons).not.toContain('unreadable');
  expect(countOutcomes(run)).toEqual({ ok: 24, fail: 0, info: 0 });
  expect(readsOf(run, 'x')).toEqual(['abcdefghijklm']);
  expect(readsOf(run, 'y')).toEqual(['defgh']);
  expect(replicas.map((replica) => replica?.configuration?.format)).toEqual(
    replicas.map(() => NEWEST_FORMAT),
  );
  const firstStepCovering = (point: CoveragePoint): number =>
    steps.findIndex(({ effects }) =>
      effects.some((effect) => effect.kind === 'mark' && effect.mark === point),
    );
  expect(firstStepCovering('format-raised')).toBeGreaterThan(0);
  const installStep = steps
    .slice(firstStepCovering('format-raised'))
    .find(({ replica, effects }) => {
      return replica === 2 && effects.some(({ kind }) => kind === 'install');
    });
  expect(installStep).toBeDefined();
  expectAgreement(run);
});
