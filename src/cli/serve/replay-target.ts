// Decides on which system and host `linlab serve` replays a saved case. A case runs only on the
// system that produced it, and the server loads no module that only a file names.

import { decodeText } from 'linlab/porcupine/internal/text';
import { parseScenario } from '../../builtin/formats.ts';
import { findSystem } from '../../builtin/systems.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { caseFileOf } from '../../runner/campaign/layout.ts';
import { detectFileKind } from '../../runner/load/load-file.ts';
import { isMaelstromCommand } from '../../systems/maelstrom/load.ts';
import type { Campaign, CampaignFile } from './campaigns.ts';
import { isDirectory, openFile } from './campaigns.ts';
import { summaryOf } from './pages/summary.ts';
import type { ReplayRequest } from './replays.ts';

export interface UserSystem {
  /** The value of `--system`. */
  readonly module: string;
  readonly system: SystemUnderTest;
}

interface Refusal {
  readonly why: string;
}

type Target = Pick<ReplayRequest, 'system' | 'host' | 'hasOneHost'>;

export type ReplayChoice = Pick<Target, 'hasOneHost'> | Refusal;

/** Returns the system and host of the campaign's own cases, if its record is readable. */
function originOf({ status }: Campaign): { readonly system: string; readonly host?: string } {
  if (status.kind === 'unreadable') return { system: '' };
  return status.kind === 'ended' ? status.campaign : status.live;
}

/** Without a choice of host, a case runs where it ran before, if the system still supports that. */
export function chooseTarget(
  user: UserSystem | null,
  campaign: Campaign,
  name = originOf(campaign).system,
  host = originOf(campaign).host,
): Target | Refusal {
  const isUsers = user?.system.name === name;
  const hosts = (isUsers ? user.system : findSystem(name))?.hosts;
  if (hosts === undefined && !isMaelstromCommand(name)) {
    const other = user === null ? '' : `, but ${user.module} exports ${user.system.name}`;
    return {
      why: `This scenario needs the system ${name}${other}. To replay it, start linlab serve with --system FILE.ts, where FILE.ts is the module that exports that system.`,
    };
  }
  const hasOneHost = hosts?.includes('zeromq') !== true;
  const recordedHost = hasOneHost ? hosts?.find((each) => each === host) : undefined;
  return { system: isUsers ? user.module : name, host: recordedHost ?? null, hasOneHost };
}

/** Returns where to replay a file of the campaign, or the reason why it cannot be replayed. */
export async function resolveTarget(
  user: UserSystem | null,
  campaign: Campaign,
  file: CampaignFile | undefined,
): Promise<Target | Refusal> {
  // The cases of stages and of earlier campaigns lie deeper, and may belong to any system.
  const isOwnCase = file !== undefined && !isDirectory(file) && file.name.split('/').length <= 2;
  const handle = isOwnCase ? await openFile(campaign, file) : null;
  if (file === undefined || handle === null) return { why: 'There is no such scenario.' };
  const bytes = await handle.readFile().finally(() => handle.close());
  try {
    const text = decodeText(bytes);
    if (detectFileKind(text) !== 'scenario') return { why: 'The file is not a scenario.' };
    const { expected } = parseScenario(text, file.name);
    const finding = summaryOf(campaign).findings.find(
      ({ scenario }) => caseFileOf('findings', scenario) === file.name,
    );
    return chooseTarget(user, campaign, expected?.system ?? finding?.system, finding?.host);
  } catch (error) {
    return { why: error instanceof Error ? error.message : String(error) };
  }
}
