// Whether a virtual machine is quiet: its host may give the processors to others, which nothing in `ps` shows.

import { existsSync, readFileSync } from 'node:fs';

/** Ticks of all processors since the machine started: the first eight columns, of which `steal` is the last (proc(5)). */
function ticks(): { readonly all: number; readonly stolen: number } {
  const columns = readFileSync('/proc/stat', 'utf8').split(/\s+/, 9).slice(1).map(Number);
  return { all: columns.reduce((sum, one) => sum + one), stolen: columns.at(-1) ?? 0 };
}

/** What it returns says in a paragraph how much was taken since; nothing where Linux does not tell. */
export function watchStolen(): () => string {
  if (!existsSync('/proc/stat')) return () => '';
  const before = ticks();
  return () => {
    const { all, stolen } = ticks();
    const percent = (100 * (stolen - before.stolen)) / (all - before.all);
    return `\nOther machines took ${percent.toFixed(1)} % of the processors' time (steal).\n`;
  };
}
