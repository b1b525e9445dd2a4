// A job queue in a file. It hands a job out again unless a worker acknowledges it within 30 seconds.
// It also stores the results of the jobs.

import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const VISIBILITY_MS = 30_000;
const [port, dir] = process.argv.slice(2);
const file = `${dir}/queue.json`;
const folder = openSync(dir);
const state = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : { jobs: [], results: [] };

function save(changes) {
  writeFileSync(`${file}.new`, JSON.stringify(Object.assign(state, changes)), { flush: true });
  renameSync(`${file}.new`, file);
  fsyncSync(folder); // Without this, a power loss can undo the rename.
}

const actions = {
  submit: (id) => save({ jobs: [...state.jobs, { id, visibleAt: 0 }] }),
  take() {
    const job = state.jobs.find(({ visibleAt }) => visibleAt <= Date.now());
    if (job === undefined) return null;
    job.visibleAt = Date.now() + VISIBILITY_MS;
    return job.id;
  },
  ack: (id) => save({ jobs: state.jobs.filter((job) => job.id !== id) }),
  record: (id) => save({ results: [...state.results, id] }),
  results: () => state.results,
};

createServer((request, response) => {
  const [, action, id] = request.url.split('/');
  response.end(JSON.stringify(actions[action]?.(id) ?? null));
}).listen(Number(port), '127.0.0.1');
