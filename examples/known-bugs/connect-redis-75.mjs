// Requests that set different fields of a session must not undo each other. The fix keeps the
// fields in a Redis hash.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { app, get, redis, reset } from './support/session-app.mjs';

app.get('/set/:field', async ({ session, params }, response) => {
  if (process.env.FIXED) await redis.hset(session.user, params.field, 'on');
  else session[params.field] = 'on';
  response.json('ok');
});
app.get('/settings', async ({ session }, response) => {
  const { sound, hints } = process.env.FIXED ? await redis.hgetall(session.user) : session;
  response.json({ sound, hints });
});

await race({
  services: [process.env.SERVICE],
  reset,
  object: () => ({ set: (field) => get(`/set/${field}`), settings: () => get('/settings') }),
  calls: { set: [fc.constantFrom('sound', 'hints')], settings: [] },
});
redis.disconnect();
