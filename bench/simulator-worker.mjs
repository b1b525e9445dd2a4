// Generates or runs the scenarios of an example, with the build in the working directory.

import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'esbuild';
import { resolve } from 'import-meta-resolve';

// The example is compiled here, because a loader would change how the build captures stack traces.
const url = pathToFileURL(`examples/${process.argv[2]}.ts`);
const define = { 'import.meta.url': JSON.stringify(url) };
const code = transformSync(readFileSync(url, 'utf8'), { loader: 'ts', define }).code.replaceAll(
  /(?<= from ").*(?=";)/g,
  (specifier) => resolve(specifier, url.href),
);
const { system } = await import(`data:text/javascript,${encodeURIComponent(code)}`);
const { runCampaign } = await import(resolve('linlab', url.href));

/** Returns the scenarios of a campaign. Only those from which it learns are really run. */
async function generate(casesMax) {
  const scenarios = [];
  let first;
  const start = async (host) => {
    const running = await system.start(host);
    const execute = (scenario, options) => {
      if (scenario.provenance !== undefined) scenarios.push(scenario);
      const isProbe = scenario.provenance === undefined || options?.callSites === true;
      return isProbe
        ? running.execute(scenario)
        : (first ??= running.execute({ ...scenario, clients: [], faults: [] }));
    };
    return { ...running, execute };
  };
  await runCampaign({ system: { ...system, start }, seed: 1, casesMax, allowInconclusive: true });
  return scenarios;
}

let running;
process.on('message', async ({ cases, scenario, options }) => {
  if (cases !== undefined) return process.send(await generate(cases));
  running ??= await system.start('sim');
  process.send((await running.execute(scenario, options)).traceHash);
});
process.on('disconnect', () => running?.stop());
process.send('ready');
