// Generates the list of native addons from the table that the simulator's loader uses.

import { REPLACED_ADDONS } from '../../src/systems/simulated/loader/replaced-addons.ts';
import { code, paragraphs, table } from './markdown.ts';

export const addonsPage = (): string =>
  paragraphs(
    '# Native addons in the simulator',
    "The [simulator](simulated-io.md) replaces the native part of these packages. Each package's own JavaScript runs unchanged.",
    table(
      ['Package', 'Major versions', 'Replacement'],
      REPLACED_ADDONS.map(({ name, majorVersions, summary }) => [
        code(name),
        majorVersions.join(', '),
        summary,
      ]),
    ),
    'Any other addon fails to load, so that its package uses a JavaScript fallback. A pass then names the addon. If the package has no fallback, linlab stops at the first call of the addon and suggests `--host live`.',
  );
