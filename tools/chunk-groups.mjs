// esbuild makes a chunk for each set of entries that share a module, and every dynamic import is an
// entry. Node.js spends as long on one more chunk as on 25 kB more code. Entries that usually run
// together therefore import a whole group of modules, which then fills a few large chunks.

import { join, relative, resolve } from 'node:path';

/** The modules that every use of the library loads, with their static imports. */
const LIBRARY = [
  'builtin/reports.ts',
  'builtin/scenario-format.ts',
  'builtin/systems.ts',
  'lab/campaign/inconclusive.ts',
  'lab/campaign/progress.ts',
  'lab/replay/replay.ts',
];

/** The modules that most commands and workers load. */
const LAB = [
  ...LIBRARY,
  'runner/attend.ts',
  'runner/load/load-file.ts',
  'runner/load/saved-cause.ts',
  'runner/own-output.ts',
  'runner/replay-command.ts',
  'runner/report-parts.ts',
];

/** The core of the store, which a replica shares with the simulator. */
const STORE = [
  'kvpaxos/replica/step.ts',
  'kvpaxos/server/service.ts',
  'kvpaxos/client/client.ts',
  'kvpaxos/storage/recover.ts',
  'kvpaxos/storage/write.ts',
];

const LAB_ENTRY = /^(?:cli\/check-main|runner\/workers\/worker-main)\.ts$/;
const STORE_IMPORTER = /^(?:cli\/store|kvpaxos\/runtime)\//;

/** Returns the group of the module at `path`, or null. Paths are relative to src/. */
function groupOf(path, kind, importer) {
  if (kind === 'entry-point' && path === 'index.ts') return LIBRARY;
  if (kind === 'entry-point') return LAB_ENTRY.test(path) ? LAB : null;
  if (kind !== 'dynamic-import' || path === 'cli/commands/init.ts') return null;
  return STORE_IMPORTER.test(importer) ? STORE : LAB;
}

/**
 * Returns an esbuild plugin that replaces each entry of a group with a module that exports the same
 * names and imports the group. Static imports of that entry do not get the group.
 */
export const chunkGroups = (sources) => ({
  name: 'chunk-groups',
  setup(builder) {
    const nameOf = (path) => relative(sources, path).replaceAll('\\', '/');
    builder.onResolve({ filter: /\.ts$/, namespace: 'group' }, ({ path, pluginData }) => ({
      path: join(sources, path),
      // A program has no exports that would keep its code.
      sideEffects: pluginData === path,
    }));
    builder.onResolve({ filter: /\.ts$/ }, ({ path, kind, importer, resolveDir }) => {
      const name = nameOf(resolve(resolveDir, path));
      const group = groupOf(name, kind, nameOf(importer));
      if (group === null) return null;
      return { path: name, namespace: 'group', pluginData: { group, kind } };
    });
    builder.onLoad(
      { filter: /./, namespace: 'group' },
      ({ path, pluginData: { group, kind } }) => ({
        contents: `${group.map((name) => `import '${name}';`).join('')} export * from '${path}';`,
        pluginData: kind === 'entry-point' ? path : null,
      }),
    );
  },
});
