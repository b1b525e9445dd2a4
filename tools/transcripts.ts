// Regenerates the kvpaxos interaction transcripts after an intended behavior change. Review the
// diff before committing.
// Usage: npm run tool -- transcripts

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { render } from '../test/kvpaxos/interaction/transcript.ts';

const directory = new URL('../test/kvpaxos/interaction/transcripts/', import.meta.url);

for (const name of readdirSync(directory)) {
  const file = new URL(name, directory);
  const before = readFileSync(file, 'utf8');
  try {
    const { text } = render(before);
    if (text === before) continue;
    writeFileSync(file, text);
    console.log(`${name} has changed`);
  } catch (error) {
    console.error(name, error);
    process.exitCode = 1;
  }
}
