// A stand-in for a bank. The first request for a transfer ID determines its outcome.

import express from 'express';

const transfers = new Map();
const events = [];

function open(id, details, status) {
  if (!transfers.has(id)) {
    transfers.set(id, { id, ...details, status: 'pending' });
    setTimeout(() => {
      transfers.get(id).status = status;
      events.push({ sequence: events.length + 1, id, status });
    }, 500);
  }
  return transfers.get(id);
}

const app = express().use(express.json());
app.get('/health', (request, response) => response.json({}));
app.get('/transfers', (request, response) => response.json([...transfers.values()]));
app.get('/events', ({ query }, response) => response.json(events.slice(Number(query.after))));
app.put('/transfers/:id', ({ params, body: { amount, account } }, response) => {
  const status = account === 'closed' ? 'rejected' : 'settled';
  response.json(open(params.id, { amount, account }, status));
});
app.post('/transfers/:id/void', ({ params }, response) => {
  response.json(open(params.id, { amount: null, account: null }, 'void'));
});
app.listen(Number(process.env.PORT));
