// An invitation must create at most one member.

import { race } from 'linlab/porcupine/race';
import { betterAuth } from 'better-auth';
import { getMigrations } from 'better-auth/db/migration';
import { organization } from 'better-auth/plugins/organization';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.SERVICE });
const options = {
  database: pool,
  baseURL: 'http://127.0.0.1',
  telemetry: { enabled: false },
  emailAndPassword: { enabled: true },
  plugins: [organization({ requireEmailVerificationOnInvitation: false })],
};
await (await getMigrations(options)).runMigrations();
const { api } = betterAuth(options);

async function signUp(email) {
  const body = { email, name: email, password: 'a test password' };
  const { headers } = await api.signUpEmail({ body, returnHeaders: true });
  return new Headers({ cookie: headers.get('set-cookie').split(';')[0] });
}

const [ann, bob] = [await signUp('ann@example.com'), await signUp('bob@example.com')];
await api.createOrganization({ headers: ann, body: { name: 'Team', slug: 'team' } });
const { id } = await api.createInvitation({
  headers: ann,
  body: { email: 'bob@example.com', role: 'member' },
});

await race({
  services: [process.env.SERVICE],
  reset: () =>
    pool.query(
      "delete from member where role = 'member'; update invitation set status = 'pending'",
    ),
  object: () => ({
    accept: () => api.acceptInvitation({ headers: bob, body: { invitationId: id } }),
  }),
  calls: { accept: [] },
  invariant: async () =>
    (await pool.query("select from member where role = 'member'")).rowCount <= 1,
});
await pool.end();
