import { expect, it } from 'vitest';
import { TimeoutSettings } from '../../../src/systems/server/database/timeout-settings.ts';

function read(sql: string): TimeoutSettings {
  const settings = new TimeoutSettings();
  settings.read(sql);
  return settings;
}

it.each([
  ['SET LOCAL STATEMENT_TIMEOUT TO 1500\0', [1500]],
  ["set lock_timeout='2 s'; set deadlock_timeout = '1min'", [2000, 60_000]],
  ["select set_config('lock_timeout', '250ms', true)", [250]],
  ['{statement_timeout=1h,lock_timeout=1d}', [3_600_000, 86_400_000]],
  ['set statement_timeout = 0; set transaction_timeout = 0', []],
  ['update queue set visibility_timeout = $1 returning pg_backend_pid()', []],
])('%j sets timeouts of %j ms', (sql, lengths) => {
  const { busyMs, isUnpredictable } = read(sql);
  expect([[...busyMs], isUnpredictable]).toEqual([lengths, false]);
});

it('the shortest idle timeout applies, and does not affect statements', () => {
  const { idleMs, busyMs } = read(
    "set idle_session_timeout = '3s'; set idle_in_transaction_session_timeout = '4s'",
  );
  expect([idleMs, busyMs.size]).toEqual([3000, 0]);
});

it.each([
  "select set_config('lock_timeout', $1, true)",
  "set lock_timeout = '0.5s'",
  "set lock_timeout = '5000us'",
  "set lock_timeout = '010'",
  'set lock_timeout = 1e3',
  "update pg_settings set setting = 5 where name = 'lock_timeout'",
  "set transaction_timeout = '5s'",
  'select pg_terminate_backend($1)',
])('%j makes interruptions unpredictable', (sql) => {
  expect(read(sql)).toMatchObject({ isUnpredictable: true, idleMs: 1 });
});
