// Builds linlab into dist/: declarations, code, CommonJS entries, prebuilt scripts and JSON schemas.

import { readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { transform } from 'esbuild';
import {
  bundle,
  manifestOf,
  resetToDeclarations,
  writeFile,
} from '../checker/tools/build-steps.mjs';
import { PAGE_ENTRIES, pageScript } from '../src/report/bundle.ts';
import { publishedSchemas } from '../src/builtin/published-schemas.ts';
import { buildPrebuiltWorker, PREBUILT_WORKER } from '../src/kvpaxos/testing/zeromq/bundle.ts';
import { clockScript, PREBUILT_CLOCK_SCRIPT } from '../src/systems/maelstrom/clock-script.ts';
import { withoutImpliedImports } from './implied-imports.ts';
import { chunkGroups } from './chunk-groups.mjs';

const root = resolve(import.meta.dirname, '..');
const dist = join(root, 'dist');
const manifest = manifestOf(root);

/** Modules that are started or bundled by path at run time. */
const ENTRIES = [
  'builtin/deployed/client',
  'builtin/deployed/replica-main',
  'cli/linlab',
  'cli/kvpaxos',
  'cli/check-main',
  'runner/workers/worker-main',
  'kvpaxos/testing/registry',
  'kvpaxos/testing/live/process-main',
  'kvpaxos/testing/zeromq/find-rules',
  'kvpaxos/testing/zeromq/process-main',
  'systems/real/fuse/disk-main',
];

/**
 * These packages are bundled, because every campaign needs them and loading their many files would
 * slow its start.
 */
const INLINED = ['commander', 'picocolors', 'yaml', 'zod'];

/**
 * Inlined CommonJS packages load Node's modules with `require`. The bundles that linlab makes at run
 * time declare `linlabRequire`, so this name must differ.
 */
const DEFINE_REQUIRE =
  "import { createRequire as chunkRequire } from 'node:module'; const require = chunkRequire(import.meta.url);\n";

/** A placeholder for the relative path to dist/, which is known only after bundling. */
const DIST_PLACEHOLDER = '<linlab-dist>';

const urlPath = (from, to) => relative(from, to).replaceAll('\\', '/') || '.';

/**
 * Gives each module a fixed `import.meta.url`, regardless of the chunk that contains it. For
 * example, src/a/b.ts gets the URL of dist/a/b.js. It also drops the comments, and the bundler
 * restores the rest of the whitespace.
 */
const moduleUrls = {
  name: 'module-urls',
  setup(builder) {
    builder.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const source = readFileSync(path, 'utf8');
      const module = urlPath(join(root, 'src'), path).replace(/\.ts$/, '.js');
      const define = { 'import.meta.url': JSON.stringify(`${DIST_PLACEHOLDER}/${module}`) };
      const options = { loader: 'ts', define, minifyWhitespace: true };
      return { contents: (await builder.esbuild.transform(source, options)).code };
    });
  },
};

/** Nobody debugs linlab through the code of its inlined packages, so their chunks are minified. */
async function compact(text) {
  const modules = text.match(/^\/\/ (?:src|\S*node_modules)\//gm) ?? [];
  const isOwn = 2 * modules.filter((line) => line === '// src/').length >= modules.length;
  if (isOwn) return text;
  return (await transform(text, { minify: true })).code;
}

async function writeCode() {
  const packages = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
  const external = ['linlab', ...packages.filter((name) => !INLINED.includes(name))];
  const files = await bundle(root, ENTRIES, {
    external,
    plugins: [chunkGroups(join(root, 'src')), moduleUrls],
    logOverride: { 'ignored-bare-import': 'silent' },
  });
  for (const { path, text } of withoutImpliedImports(files)) {
    const code = (await compact(text)).replaceAll(
      new RegExp(`"${DIST_PLACEHOLDER}([^"]*)"`, 'g'),
      `new URL("${urlPath(dirname(path), dist)}$1", import.meta.url).href`,
    );
    writeFile(path, /var __require ?=/.test(code) ? DEFINE_REQUIRE + code : code);
  }
  const licenses = INLINED.map(
    (name) => `${name}\n\n${readFileSync(join(root, 'node_modules', name, 'LICENSE'), 'utf8')}`,
  );
  writeFile(join(dist, 'LICENSES.txt'), licenses.join('\n\n'));
}

function writeCommonJsEntries() {
  for (const targets of Object.values(manifest.exports)) {
    if (targets.require === undefined) continue;
    const file = join(root, targets.require);
    const pathTo = (target) => urlPath(dirname(file), join(root, target));
    writeFile(
      file,
      `const { requireModule } = require('${pathTo('src/cli/require-module.cjs')}');\n` +
        `module.exports = requireModule(require('node:path').join(__dirname, '${pathTo(targets.default)}'));\n`,
    );
  }
}

resetToDeclarations(root, 'tsconfig.build.json');
await writeCode();
writeCommonJsEntries();
for (const [page, entry] of Object.entries(PAGE_ENTRIES)) {
  writeFile(join(dist, `${entry}.js`), await pageScript(page));
}
writeFile(join(root, PREBUILT_CLOCK_SCRIPT), readFileSync(clockScript(), 'utf8'));
writeFile(join(root, PREBUILT_WORKER), await buildPrebuiltWorker());
for (const [name, text] of publishedSchemas()) writeFile(join(dist, 'schemas', name), text);
