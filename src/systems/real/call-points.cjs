// The server's side of the files that `real-calls.ts` describes. It runs inside a Node.js server, in the
// file system of any other server, or in the proxy of a database.

'use strict';

const fs = require('node:fs');
const { join } = require('node:path');

const seen = new Set();

/** The simulator loads modules differently, so only the frames that both stacks have are compared. */
const isSameStack = (wanted, stack) =>
  wanted[0] === stack[0] && wanted.every((frame, depth) => frame === (stack[depth] ?? frame));

/** Adds a line to a file. Returns false if the file already has it. */
function addLine(file, line) {
  if (fs.readFileSync(file, { encoding: 'utf8', flag: 'a+' }).includes(line)) return false;
  fs.appendFileSync(file, line);
  return true;
}

/**
 * Counts a system call. If a fault waits for it, runs `beforeReport`, tells linlab and returns true.
 * Throws if linlab withdraws a fault at the same moment.
 */
exports.countCall = function (folder, { call, stack, reply }, beforeReport) {
  const line = `${JSON.stringify({ call, stack, reply })}\n`;
  if (!reply && !seen.has(folder + line)) fs.appendFileSync(join(folder, 'seen'), line);
  seen.add(folder + line);
  const armed = join(folder, 'armed');
  const [due] = fs.readdirSync(armed).flatMap((name) => {
    const [id, left] = name.split('.');
    const wanted = JSON.parse(fs.readFileSync(join(armed, name), 'utf8'));
    // Only the replies of databases are visible. For other replies, the send stands in.
    if (stack[0]?.endsWith('`') && wanted.reply !== reply) return [];
    if ((wanted.call ?? call) !== call || !isSameStack(wanted.stack ?? stack, stack)) return [];
    if (wanted.distinct && !addLine(join(folder, `counted.${id}`), line)) return [];
    if (left === '1') return id;
    fs.renameSync(join(armed, name), join(armed, `${id}.${left - 1}`));
    return [];
  });
  if (due === undefined) return false;
  fs.unlinkSync(join(armed, `${due}.1`));
  beforeReport();
  fs.writeFileSync(join(folder, `stopped.${due}`), line);
  return true;
};
