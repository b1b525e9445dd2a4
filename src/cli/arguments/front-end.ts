// Reports problems with the options of a campaign in terms of flags.

import { KNOWN_FAULTS } from '../../builtin/systems.ts';
import type { OptionName, FrontEnd } from '../../lab/campaign/options.ts';
import { CliError } from '../../runner/errors.ts';
import type { Io } from '../io/io.ts';
import { printStderr, warnNoEffect } from '../io/io.ts';

const FLAGS: Partial<Record<OptionName, string>> = {
  strategies: '--strategy',
  guarantees: '--guarantee',
};

const flagOf = (option: OptionName): string => FLAGS[option] ?? `--${option}`;

export const commandLine = (io: Io): FrontEnd => ({
  knownFaults: KNOWN_FAULTS,
  reject: (option, why) => new CliError('arguments', `${flagOf(option)}: ${why}`, flagOf(option)),
  onNoEffect: (option, why) => warnNoEffect(io, flagOf(option), why),
  onSkippedFault: (why) => printStderr(io, `skipped fault: ${why}`),
});
