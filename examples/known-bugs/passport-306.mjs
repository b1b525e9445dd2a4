// A user must be logged in on the page to which the login redirects.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import connectPg from 'connect-pg-simple';
import express from 'express';
import session from 'express-session';
import passport from 'passport';
import pg from 'pg';
import { listen } from './support/listen.mjs';

const pool = new pg.Pool({ connectionString: process.env.SERVICE });
await pool.query('create table session (sid text primary key, sess json, expire timestamp)');
const store = new (connectPg(session))({ pool, pruneSessionInterval: false });
passport.serializeUser((user, done) => done(null, user));
passport.deserializeUser((user, done) => done(null, user));
passport.use('name', {
  authenticate(request) {
    this.success(request.params.name);
  },
});
const url = await listen(
  express()
    .use(session({ store, secret: 'test', resave: false, saveUninitialized: false }))
    .use(passport.initialize(), passport.session())
    .get('/login/:name', passport.authenticate('name', { successRedirect: '/me' }))
    .get('/me', (request, response) => response.json(request.user ?? null)),
);

// Like a browser, this follows the redirect as soon as the headers arrive.
async function logIn(name) {
  const redirect = await fetch(`${url}/login/${name}`, { redirect: 'manual' });
  const cookie = redirect.headers.get('set-cookie').split(';')[0];
  const page = await fetch(`${url}/me`, { headers: { cookie } });
  await redirect.text();
  return page.json();
}

await race({
  services: [process.env.SERVICE],
  reset: () => pool.query('delete from session'),
  object: () => ({ logIn }),
  calls: { logIn: [fc.constantFrom('ann', 'bob')] },
  invariant: (_, calls) => calls.every(({ result }) => result !== null),
});
await pool.end();
