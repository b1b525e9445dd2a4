// An Express application that keeps its sessions in Redis, and a client with one session.

import connectRedis from 'connect-redis';
import express from 'express';
import session from 'express-session';
import Redis from 'ioredis';
import { listen } from './listen.mjs';

export const redis = new Redis(process.env.SERVICE);
const store = new (connectRedis(session))({ client: redis });
export const app = express().use(
  session({ store, secret: 'test', resave: false, saveUninitialized: false }),
);
app.get('/login', (request, response) => response.json((request.session.user = 'ann')));
const url = await listen(app);
let cookie;

export const get = async (path) => (await fetch(url + path, { headers: { cookie } })).json();

export async function reset() {
  await redis.flushdb();
  const response = await fetch(`${url}/login`);
  await response.text();
  cookie = response.headers.get('set-cookie').split(';')[0];
}
