// Checks that a shop charges each order once, and refunds an order that is canceled.

import assert from 'node:assert/strict';
import { type ClusterNode, defineSystem, fresh, resultOf } from 'linlab';

const program = (name: string) => ({
  entry: new URL(`./orders-${name}.mjs`, import.meta.url),
  args: ({ port, dir, roles: { provider } }: ClusterNode) => [port, dir, `${provider?.[0]?.url}`],
});

async function post(url: string, body = {}): Promise<Record<string, unknown>> {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Record<string, unknown>;
}

export const system = defineSystem({
  name: 'orders',
  node: program('server'),
  roles: { provider: { node: program('provider'), faults: ['partition', 'client-link'] } },
  operations: { place: { cart: fresh() }, cancel: { id: resultOf('place', 'id') } },
  perform: ({ url }, operation) => post(`${url}/${operation.kind}`, operation),
  retries: 2,
  settleMs: 5000,
  rules: {
    async 'a canceled order costs nothing'({ acknowledged, roles: { provider } }) {
      const balances = await post(`${provider?.[0].url}/balances`);
      for (const { args } of acknowledged('cancel'))
        assert.ok(!balances[args.id], `${args.id} was charged and never refunded`);
    },
    async 'any other order is charged once'({ acknowledged, operations, roles: { provider } }) {
      const balances = await post(`${provider?.[0].url}/balances`);
      const cancels = operations.filter((operation) => operation.kind === 'cancel');
      for (const { result } of acknowledged('place'))
        if (!cancels.some(({ args, status }) => args.id === result.id && status !== 'failed'))
          assert.equal(balances[result.id], 25, `${result.id} was not charged exactly once`);
    },
  },
});
