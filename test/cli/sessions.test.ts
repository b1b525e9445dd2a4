// Tests `check --guarantee` on the histories of other tools.

import { afterAll, expect, it } from 'vitest';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

function check(rows: readonly string[], ...flags: string[]): ReturnType<typeof cli.run> {
  const name = cli.write('h.csv', ['client,op,key,input,output,start,end', ...rows].join('\n'));
  return cli.run('check', name, '--guarantee', 'session', ...flags);
}

it('keeps a client in its session after a call with an unknown outcome', async () => {
  const { code, stdout } = await check(['1,put,x,a,,0,1', '1,put,y,b,,2,', '1,get,x,,,4,5']);
  expect([code, stdout]).toEqual([1, expect.stringContaining('must be visible')]);
});

it('passes the results of updates only if they are linearizable or ignored', async () => {
  const puts = ['1,put,x,a,,0,1', '1,put,x,b,a,2,3'];
  expect((await check([...puts, '1,put,x,c,b,4,5'])).code).toBe(0);
  const stale = [...puts, '1,put,x,c,a,4,5'];
  expect(await check(stale)).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('--returns'),
  });
  expect((await check(stale, '--returns', 'old')).code).toBe(254);
  expect((await check(stale, '--returns', 'ignored')).code).toBe(0);
});
