// Usage: node record.mjs TRANSCRIPT PROGRAM_FILE ARGUMENT...
// Runs a command and appends its arguments, exit code and JSON output lines to a transcript.

import { spawnSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { basename } from 'node:path';

const [transcript, file, ...args] = process.argv.slice(2);
const { status, stdout } = spawnSync(process.execPath, [file, ...args], { encoding: 'utf8' });
const lines = stdout.split('\n').filter((line) => line.startsWith('{'));
const program = basename(file, '.js');
const entry = { program, args, code: status, outputs: lines.map((line) => JSON.parse(line)) };
appendFileSync(transcript, `${JSON.stringify(entry)}\n`);
console.log(`exit ${status}: ${program} ${args.join(' ')}`);
