// An upper bound on the throughput of a three-replica store over ZeroMQ: it does the necessary I/O
// without a consensus protocol or state. The leader writes requests in batches, forwards them to
// two followers and responds once two disks have them. A batch of reads costs one round trip to the
// followers. Concurrent requests on a connection share one message.

import * as fs from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { Dealer, Router } from 'zeromq';
import type { LoadStatistics, Load } from './loads.ts';
import { CONNECTIONS, computeStatistics, VALUE, WARM_UP_MS } from './loads.ts';

const UNLIMITED = { sendHighWaterMark: 0, receiveHighWaterMark: 0, linger: 0 };
const LOG_BYTES = 64 << 20;
/** A put request has an 8-byte header (client ID and write flag), followed by the value. */
const REQUEST_BYTES = 8 + VALUE.length;
const NUMBER_BYTES = 8;

const bytesOf = (isPut: boolean): number => (isPut ? REQUEST_BYTES : NUMBER_BYTES);

const [, , role = '', endpointList = '', file = ''] = process.argv;
const endpoints = endpointList.split(',');

/**
 * Returns a send function that queues messages, because a socket allows only one send at a time.
 */
function createSender(socket: Dealer | Router): (message: Buffer[]) => void {
  const waiting: Buffer[][] = [];
  let isSending = false;
  const drain = async (): Promise<void> => {
    isSending = true;
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      await socket.send(next);
    }
    isSending = false;
  };
  return (message) => {
    waiting.push(message);
    if (!isSending) void drain();
  };
}

/**
 * Returns a function that appends durably to a preallocated log, wrapping around when it is full.
 */
function openLog(): (bytes: Buffer, done: () => void) => void {
  fs.writeFileSync(file, Buffer.alloc(LOG_BYTES));
  const fd = fs.openSync(file, fs.constants.O_RDWR | fs.constants.O_DSYNC);
  let offset = 0;
  return (bytes, done) => {
    if (offset + bytes.length > LOG_BYTES) offset = 0;
    fs.write(fd, bytes, 0, bytes.length, offset, (error) => {
      if (error !== null) throw error;
      done();
    });
    offset += bytes.length;
  };
}

/** Processes one batch at a time. Items that arrive meanwhile form the next batch. */
function createBatcher<Item>(
  processBatch: (items: Item[], done: () => void) => void,
): (item: Item) => void {
  let waiting: Item[] = [];
  let isBusy = false;
  const next = (): void => {
    isBusy = waiting.length > 0;
    const items = waiting;
    waiting = [];
    if (isBusy) processBatch(items, () => setImmediate(next));
  };
  return (item) => {
    waiting.push(item);
    if (!isBusy) setImmediate(next);
    isBusy = true;
  };
}

async function runFollower(): Promise<void> {
  const router = new Router(UNLIMITED);
  await router.bind(endpoints[0] ?? '');
  const send = createSender(router);
  const write = openLog();
  const enqueue = createBatcher<Buffer[]>((batches, done) => {
    const [from = Buffer.alloc(0), last = Buffer.alloc(0)] = batches.at(-1) ?? [];
    write(Buffer.concat(batches.map(([, bytes = last]) => bytes)), () => {
      send([from, last.subarray(0, NUMBER_BYTES)]);
      done();
    });
  });
  process.send?.('ready');
  for await (const [from = Buffer.alloc(0), bytes = Buffer.alloc(0)] of router) {
    if (bytes.length > NUMBER_BYTES) enqueue([from, bytes]);
    else send([from, bytes]);
  }
}

interface Batch {
  readonly number: number;
  readonly requests: readonly Buffer[][];
}

async function runLeader(): Promise<void> {
  const [ownEndpoint = '', ...others] = endpoints;
  const router = new Router(UNLIMITED);
  await router.bind(ownEndpoint);
  const reply = createSender(router);
  const write = openLog();
  const acknowledgedBatches = [0, 0, 0];
  const pendingBatches: Batch[] = [];
  const respond = ({ requests }: Batch): void => {
    const byClient = new Map<string, { readonly to: Buffer; readonly parts: Buffer[] }>();
    for (const [to = Buffer.alloc(0), request = to] of requests) {
      const name = to.toString('latin1');
      const response = byClient.get(name) ?? { to, parts: [] };
      byClient.set(name, response);
      for (let offset = 0; offset < request.length; offset += bytesOf(request[4] === 1)) {
        response.parts.push(request.subarray(offset, offset + 4));
      }
    }
    for (const { to, parts } of byClient.values()) reply([to, Buffer.concat(parts)]);
  };
  const acknowledge = (replica: number, number: number): void => {
    acknowledgedBatches[replica] = number;
    const chosen = acknowledgedBatches.toSorted((a, b) => a - b)[1] ?? 0;
    while ((pendingBatches[0]?.number ?? Infinity) <= chosen) {
      const batch = pendingBatches.shift();
      if (batch !== undefined) respond(batch);
    }
  };
  const followers = others.map((endpoint) => {
    const dealer = new Dealer(UNLIMITED);
    dealer.connect(endpoint);
    return dealer;
  });
  const senders = followers.map(createSender);
  followers.forEach((dealer, index) => {
    void (async () => {
      for await (const [number] of dealer) acknowledge(index + 1, number?.readUInt32LE(0) ?? 0);
    })();
  });
  let last = 0;
  const enqueue = createBatcher<Buffer[]>((requests, done) => {
    const number = ++last;
    const head = Buffer.alloc(NUMBER_BYTES);
    head.writeUInt32LE(number, 0);
    pendingBatches.push({ number, requests });
    const writes = requests.flatMap(([, bytes]) => (bytes?.[4] === 1 ? [bytes] : []));
    const batch = Buffer.concat([head, ...writes]);
    for (const send of senders) send([batch]);
    const onWritten = (): void => {
      acknowledge(0, number);
      done();
    };
    if (writes.length === 0) onWritten();
    else write(batch, onWritten);
  });
  process.send?.('ready');
  for await (const message of router) enqueue(message);
}

async function runLoad({
  kind,
  clients,
  seconds,
}: Load & { kind: 'put' | 'get' }): Promise<LoadStatistics> {
  const latencies: number[] = [];
  const startTimes = new Float64Array(clients);
  let isMeasuring = false;
  let isStopped = false;
  let activeClients = clients;
  const dealers = Array.from(
    { length: Math.min(clients, CONNECTIONS) },
    () => new Dealer(UNLIMITED),
  );
  const senders = dealers.map((dealer) => {
    dealer.connect(endpoints[0] ?? '');
    return createSender(dealer);
  });
  const size = bytesOf(kind === 'put');
  const sendRequests = (connection: number, clientIds: readonly number[]): void => {
    const requests = Buffer.alloc(size * clientIds.length);
    for (const [index, client] of clientIds.entries()) {
      requests.writeUInt32LE(client, index * size);
      requests[index * size + 4] = kind === 'put' ? 1 : 0;
      startTimes[client] = performance.now();
    }
    senders[connection]?.([requests]);
  };
  const receiving = dealers.map(async (dealer, connection) => {
    const all = Array.from({ length: clients }, (_, client) => client);
    sendRequests(
      connection,
      all.filter((client) => client % dealers.length === connection),
    );
    for await (const [responses = Buffer.alloc(0)] of dealer) {
      const completedClients: number[] = [];
      for (let offset = 0; offset < responses.length; offset += 4) {
        const client = responses.readUInt32LE(offset);
        if (isMeasuring) latencies.push(performance.now() - (startTimes[client] ?? 0));
        completedClients.push(client);
      }
      if (isStopped) activeClients -= completedClients.length;
      else sendRequests(connection, completedClients);
      if (activeClients === 0) for (const socket of dealers) socket.close();
    }
  });
  await wait(WARM_UP_MS);
  isMeasuring = true;
  const from = performance.now();
  await wait(seconds * 1000);
  isMeasuring = false;
  const ms = performance.now() - from;
  isStopped = true;
  await Promise.all(receiving);
  return computeStatistics(latencies, ms);
}

if (role === 'leader') await runLeader();
else if (role === 'follower') await runFollower();
else {
  process.on('message', (load: Load & { kind: 'put' | 'get' }) => {
    void runLoad(load).then((figures) => process.send?.(figures));
  });
  process.send?.('ready');
}
