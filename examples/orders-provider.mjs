// Stands in for a payment provider. It keeps its payments in memory, and ignores a repeated key.

import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const keys = new Set();
const balances = {};

createServer(async (request, response) => {
  const payment = await json(request).catch(() => null);
  if (payment === null) return response.writeHead(400).end();
  if (request.url === '/balances') return response.end(JSON.stringify(balances));
  const { key, order, amount } = payment;
  if (!keys.has(key))
    balances[order] = (balances[order] ?? 0) + (request.url === '/refund' ? -amount : amount);
  keys.add(key);
  return response.end('{}');
}).listen(Number(process.argv[2]), '127.0.0.1');
