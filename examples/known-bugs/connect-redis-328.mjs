// A request that overlaps a logout must not restore the session. The fix stops changing the session
// after the login.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { app, get, redis, reset } from './support/session-app.mjs';

app.get('/visit/:page', async ({ session, params }, response) => {
  if (process.env.FIXED) await redis.set('page', params.page);
  else if (session.user) session.page = params.page;
  response.json('ok');
});
app.get('/logout', ({ session }, response) => session.destroy(() => response.json('ok')));
app.get('/user', ({ session }, response) => response.json(session.user ?? null));

await race({
  services: [process.env.SERVICE],
  reset,
  object: () => ({
    visit: (page) => get(`/visit/${page}`),
    logOut: () => get('/logout'),
    user: () => get('/user'),
  }),
  calls: { visit: [fc.constantFrom('home', 'cart')], logOut: [], user: [] },
});
redis.disconnect();
