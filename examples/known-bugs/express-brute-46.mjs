// Concurrent login attempts must count against the limit.

import { race } from 'linlab/porcupine/race';
import express from 'express';
import ExpressBrute from 'express-brute';
import RedisStore from 'express-brute-redis';
import Redis from 'ioredis';
import { listen } from './support/listen.mjs';

const client = new Redis(process.env.SERVICE);
const limits = { freeRetries: 0, minWait: 60_000, lifetime: 600 };
const { prevent } = new ExpressBrute(new RedisStore({ client }), limits);
const url = await listen(express().use(prevent, (_, response) => response.end()));

await race({
  services: [process.env.SERVICE],
  reset: () => client.flushdb(),
  object: () => ({ logIn: async () => (await fetch(url)).status }),
  calls: { logIn: [] },
});
client.disconnect();
