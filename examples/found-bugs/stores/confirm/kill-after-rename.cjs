// Preload this file to kill a process just after it has replaced a file for the first time.

const fs = require('node:fs/promises');

const { rename } = fs;
fs.rename = async (from, to) => {
  await rename(from, to);
  process.kill(process.pid, 'SIGKILL');
};
