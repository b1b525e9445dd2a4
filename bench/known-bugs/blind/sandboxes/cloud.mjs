// A stand-in for a cloud provider.

import express from 'express';

const machines = [];
const byKey = new Map();

const app = express();
app.get('/health', (request, response) => response.json({}));
app.get('/machines', (request, response) => response.json(machines));
app.post('/machines', (request, response) => {
  const key = request.get('idempotency-key');
  if (byKey.has(key)) return response.json(byKey.get(key));
  const machine = { id: machines.length + 1, label: request.query.label, running: true };
  machines.push(machine);
  if (key) byKey.set(key, machine);
  return response.json(machine);
});
app.delete('/machines/:id', (request, response) => {
  const machine = machines[request.params.id - 1];
  if (machine) machine.running = false;
  response.json({});
});
app.listen(Number(process.env.PORT));
