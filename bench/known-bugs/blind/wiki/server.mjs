import { open, readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import express from 'express';

const { PORT, DATA_DIR } = process.env;
const SNAPSHOT = join(DATA_DIR, 'snapshot.json');
const JOURNAL = join(DATA_DIR, 'journal.jsonl');
const SNAPSHOT_INTERVAL = 5;

async function readOr(path, fallback) {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if (error.code === 'ENOENT') return fallback;
    throw error;
  }
}

async function syncDirectory() {
  const directory = await open(DATA_DIR, 'r');
  await directory.sync();
  await directory.close();
}

/** Returns null for a record that a crash left incomplete. */
function parseRecord(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

const saved = JSON.parse(await readOr(SNAPSHOT, '{"sequence":0}'));
const pages = new Map(saved.pages);
const edits = new Map(saved.edits);
let sequence = saved.sequence;

function apply(record) {
  const lines = [...(pages.get(record.page) ?? []), record.line];
  pages.set(record.page, lines);
  edits.set(record.id, lines.length);
  sequence = record.sequence;
}

for (const text of (await readOr(JOURNAL, '')).split('\n')) {
  const record = parseRecord(text);
  if (record?.sequence === sequence + 1) apply(record);
}
const journal = await open(JOURNAL, 'a');

async function compact() {
  const file = await open(`${SNAPSHOT}.tmp`, 'w');
  await file.writeFile(JSON.stringify({ sequence, pages: [...pages], edits: [...edits] }));
  await file.sync();
  await file.close();
  await rename(`${SNAPSHOT}.tmp`, SNAPSHOT);
  await syncDirectory();
  await journal.truncate(0);
  await journal.sync();
}

async function append(page, id, line) {
  if (edits.has(id)) return edits.get(id);
  const record = { sequence: sequence + 1, page, id, line };
  await journal.appendFile(`${JSON.stringify(record)}\n`);
  await journal.datasync();
  apply(record);
  if (sequence % SNAPSHOT_INTERVAL === 0) await compact();
  return edits.get(id);
}

let queue = Promise.resolve();

/** After a failed write, only recovery can tell what is on the disk. */
function serially(write) {
  queue = queue.then(write).catch((error) => {
    console.error(error);
    process.exit(1);
  });
  return queue;
}

// This makes the recovered state durable, and removes an incomplete record.
await compact();

const app = express().use(express.json());
app.get('/health', (request, response) => response.json({}));
app.get('/pages/:page', (request, response) => {
  response.json({ lines: pages.get(request.params.page) ?? [] });
});
app.post('/pages/:page', async (request, response) => {
  const { id, line } = request.body ?? {};
  if (typeof id !== 'string' || line === undefined) return response.sendStatus(400);
  return response.json({ number: await serially(() => append(request.params.page, id, line)) });
});
app.listen(Number(PORT));
