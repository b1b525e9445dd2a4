import { basename, join } from 'node:path';

/** Returns the path of the run record for a scenario in `findings/`. */
export function runPathOf(folder: string, scenarioPath: string): string {
  return join(folder, 'runs', `${basename(scenarioPath, '.json')}.run.json`);
}

/** The run that the report of a campaign without a violation shows. */
export const EXAMPLE_FILE = 'passing.run.json';

/** The directory that holds the further stages of a campaign. */
export const STAGES_FOLDER = 'deployed';

/** Returns the directory of a campaign's stage on the given host. */
export const stagePathOf = (folder: string, host: string): string =>
  join(folder, STAGES_FOLDER, host);
