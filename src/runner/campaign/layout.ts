// Knows every file of a campaign's directory: its path, and how to tell it from a user's file of the
// same name. A rerun, and the downloads and deletions of `linlab serve`, all work from `listEntries`.

import type { Stats } from 'node:fs';
import { existsSync, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { headOfFile } from 'linlab/porcupine/internal/text';
import { HISTORY_FILE, LOGS_FOLDER } from '../../lab/run/outcome.ts';
import { isMaelstromCommand } from '../../systems/maelstrom/load.ts';
import { hasChecksum, isReportPage, isUnedited } from '../own-output.ts';

export const REPORT_FILE = 'report.html';
export const SUMMARY_FILE = 'summary.md';
export const JUNIT_FILE = 'junit.xml';
export const RESULT_FILE = 'campaign.json';
/** The command that reruns the campaign. */
export const RERUN_FILE = 'again.txt';
/** The raw statistics, which are needed to merge shards and render the report. */
export const COUNTS_FILE = 'counts.json';
/** Describes the cases in which the host (the test environment) failed. */
export const HOST_ERRORS_FILE = 'broken.json';
/** The checkpoint of an unfinished campaign. */
export const PROGRESS_FILE = 'progress.json';
/** The progress and the process of a running campaign. */
export const LIVE_FILE = 'live.json';
/** The run that the report of a campaign without a violation shows. */
export const EXAMPLE_FILE = 'passing.run.json';
/** Lists the paths that the campaign wrote in the directory of a case's nodes. */
export const NODE_LIST_FILE = 'linlab-files.json';

const RUNS_FOLDER = 'runs';
const NODES_FOLDER = 'nodes';
export const UNSHRUNK_FOLDER = 'unshrunk';
/** Holds the further stages of a campaign. */
export const STAGES_FOLDER = 'deployed';
/** Holds the earlier campaigns of the directory, in `1`, `2` and so on. */
export const PREVIOUS_FOLDER = 'previous';

/** The directory of each kind of saved case, by the field of `campaign.json` that lists them. */
const CASE_FOLDERS = {
  findings: 'findings',
  unknowns: 'unknown',
  others: 'others',
  broken: 'broken',
} as const;

export type CaseKind = keyof typeof CASE_FOLDERS;

/** Returns a scenario's path within a campaign's directory. Only the last part of `scenario` counts. */
export const caseFileOf = (kind: CaseKind, scenario: string): string =>
  `${CASE_FOLDERS[kind]}/${basename(scenario)}`;

export const casePathOf = (folder: string, kind: CaseKind, scenario: string): string =>
  join(folder, caseFileOf(kind, scenario));

/** Returns the path of a scenario's run record within a campaign's directory. */
export const runFileOf = (scenario: string): string =>
  `${RUNS_FOLDER}/${basename(scenario, '.json')}.run.json`;

export const runPathOf = (folder: string, scenario: string): string =>
  join(folder, runFileOf(scenario));

/** Returns the directory of a scenario's logs and data within a campaign's directory. */
export const nodesOf = (scenario: string): string =>
  `${NODES_FOLDER}/${basename(scenario, '.json')}`;

/** Returns the directory of a campaign's stage on the given host. */
export const stagePathOf = (folder: string, host: string): string =>
  join(folder, STAGES_FOLDER, host);

/** The directories that every campaign creates at its start. */
export const FIRST_FOLDERS = [CASE_FOLDERS.findings, RUNS_FOLDER];

export interface Entry {
  /** The path within the campaign's directory, with forward slashes. */
  readonly name: string;
  readonly stats: Stats;
  /**
   * - `campaign`: the campaign wrote it.
   * - `unlisted`: a user's file among the saved cases, such as a copy of a scenario or a note beside
   *   a node's log. It moves with them, and is never deleted.
   * - `user`: anything else that is in a place where a campaign writes.
   */
  readonly owner: 'campaign' | 'unlisted' | 'user';
  /**
   * - `case`: a failing or undecided case, or its evidence, which a rerun may not produce again.
   * - `edited`: a summary that does not match its checksum, or has none.
   * - `result`: a file that every rerun produces anew.
   * - `artifact`: a result that only Maelstrom campaigns have.
   * - `lasting`: a file or directory that a rerun leaves in place.
   * - `folder`: any other directory that holds such files.
   */
  readonly role: 'case' | 'edited' | 'result' | 'artifact' | 'lasting' | 'folder';
}

type Mark = (head: string) => boolean;

const matches =
  (pattern: RegExp): Mark =>
  (head) =>
    pattern.test(head);

const hasFormat = (kind: string): Mark =>
  matches(new RegExp(`^\\s*\\{\\s*"format"\\s*:\\s*"linlab/(system-)?${kind}@`));

const isScenario = hasFormat('scenario');
const isRun = hasFormat('run');

/** The files at the top of the directory, in the order of display, and how each of them starts. */
const RESULTS: Readonly<Record<string, Mark>> = {
  [REPORT_FILE]: isReportPage,
  [SUMMARY_FILE]: matches(/^## [✓✗!?] .*(, seed -?\d+: | stopped without a verdict: )/),
  [JUNIT_FILE]: matches(/^<\?xml .*\s+<testsuites>\s+<testsuite name="linlab: /),
  [RESULT_FILE]: hasFormat('campaign'),
  [RERUN_FILE]: matches(/^(.* run .*--seed |await testSystem\()/),
  [COUNTS_FILE]: hasFormat('counts'),
  [HOST_ERRORS_FILE]: matches(/^\[\s*\{\s*"code": .*\s*"firstCase": /),
  [PROGRESS_FILE]: hasFormat('progress'),
  [LIVE_FILE]: hasFormat('live'),
  [EXAMPLE_FILE]: isRun,
};

/** The name of a saved case, without extension. `linlab shrink` writes `NAME.shrunk` beside it. */
const CASE_NAME = /^(\d{2,}-[A-Za-z0-9.-]+(?<!\.shrunk)|case-\d+)$/;
/** A resumed campaign no longer lists what it saved here when it was interrupted. */
const LEFTOVER = new RegExp(`^(${CASE_FOLDERS.broken}|${CASE_FOLDERS.others})/[^.]+\\.json$`);
const UNSHRUNK_NAME = /^seed-.+-case-.+\.json$/;
const HOST_NAME = /^(sim|zeromq|live)$/;
/** The demo saves the scenarios of the deployed store in the directory of the stages. */
const DEMO_NAME = /^(sim|zeromq|live)(-\d+)?\.json$/;

/** Returns `fallback` if a file is missing, unreadable or damaged. */
function attempt<T>(read: () => T, fallback: T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}

type SavedRecord = { readonly system?: string } & {
  readonly [Kind in CaseKind]?: readonly { readonly scenario: string }[];
};

/** One pass over the directory of one campaign. It follows no symbolic links. */
class Listing {
  readonly entries: Entry[] = [];
  readonly #folder: string;
  /** The scenarios that the campaign's records list, or whose runs it has saved. */
  readonly #cases = new Set<string>();
  /** The name of the campaign's system. */
  #system = '';

  constructor(folder: string) {
    this.#folder = folder;
    for (const [name, mark] of Object.entries(RESULTS)) {
      if (name === SUMMARY_FILE) this.#addSummary(mark);
      else this.#addFile(name, 'result', mark);
    }
    for (const { name, owner } of this.entries)
      if (owner === 'campaign' && (name === RESULT_FILE || name === LIVE_FILE))
        attempt(() => this.#readRecord(name), undefined);
    this.#addRuns();
    this.#addCases();
    this.#addArtifacts();
    for (const name of this.#open(UNSHRUNK_FOLDER, 'lasting'))
      if (UNSHRUNK_NAME.test(basename(name))) this.#addFile(name, 'lasting', isScenario);
    for (const name of this.#open(STAGES_FOLDER)) {
      if (HOST_NAME.test(basename(name))) this.#addCampaign(name);
      if (DEMO_NAME.test(basename(name))) this.#addFile(name, 'lasting', isScenario);
    }
    for (const name of this.#open(PREVIOUS_FOLDER, 'lasting'))
      if (/^\d+$/.test(basename(name))) this.#addCampaign(name, 'lasting');
  }

  #read(name: string): string {
    return readFileSync(join(this.#folder, name), 'utf8');
  }

  /** People add notes to a summary, also above its heading. */
  #addSummary(mark: Mark): void {
    const isFile = attempt(() => lstatSync(join(this.#folder, SUMMARY_FILE)).isFile(), false);
    const text = isFile ? attempt(() => this.#read(SUMMARY_FILE), '') : '';
    const role = text === '' || isUnedited(text) ? 'result' : 'edited';
    this.#addFile(SUMMARY_FILE, role, (head) => mark(head) || hasChecksum(text));
  }

  /** Skips the schema, so that it also understands a record that this version cannot load. */
  #readRecord(name: string): void {
    const record = JSON.parse(this.#read(name)) as SavedRecord;
    this.#system = record.system ?? '';
    for (const kind of Object.keys(CASE_FOLDERS) as CaseKind[])
      for (const { scenario } of record[kind] ?? []) this.#cases.add(caseFileOf(kind, scenario));
  }

  #addRuns(): void {
    for (const name of this.#open(RUNS_FOLDER)) {
      const stem = basename(name, '.run.json');
      if (!name.endsWith('.run.json') || !this.#isCaseName(stem)) continue;
      const isOwn = (head: string): boolean => this.#hasCase(stem) || isRun(head);
      if (this.#addFile(name, 'case', isOwn))
        this.#cases.add(
          caseFileOf(stem.startsWith('case-') ? 'unknowns' : 'findings', `${stem}.json`),
        );
    }
  }

  #addCases(): void {
    for (const name of Object.values(CASE_FOLDERS).flatMap((folder) => this.#open(folder))) {
      if (this.#cases.has(name)) this.#addFile(name, 'case', () => true);
      else if (name.endsWith('.json') && CASE_NAME.test(basename(name, '.json')))
        this.#addFile(name, 'case', isScenario, LEFTOVER.test(name) ? 'campaign' : 'unlisted');
    }
    for (const name of this.#open(NODES_FOLDER)) {
      if (this.#hasCase(basename(name))) this.#addNodes(name);
      else if (CASE_NAME.test(basename(name))) this.#add(name, 'case', () => 'user');
    }
  }

  /** These files have no mark of linlab, so only the campaign's system tells who wrote them. */
  #addArtifacts(): void {
    const isMaelstrom = isMaelstromCommand(this.#system);
    this.#addFile(
      HISTORY_FILE,
      'artifact',
      (head) => isMaelstrom && /^($|\{:index 0, )/.test(head),
    );
    for (const name of this.#open(LOGS_FOLDER)) {
      const node = basename(name, '.log');
      const isNode = (): boolean =>
        /^n\d+$/.test(node) || this.#system.includes(decodeURIComponent(node));
      if (name.endsWith('.log')) this.#addFile(name, 'artifact', () => isMaelstrom && isNode());
    }
  }

  #hasCase(stem: string): boolean {
    const kinds = ['findings', 'unknowns'] as const;
    return kinds.some((kind) => this.#cases.has(caseFileOf(kind, `${stem}.json`)));
  }

  #isCaseName(stem: string): boolean {
    return CASE_NAME.test(stem) || this.#hasCase(stem);
  }

  /** Returns the new entry, or undefined if nothing has this name. */
  #add(
    name: string,
    role: Entry['role'],
    ownerOf: (stats: Stats) => Entry['owner'],
  ): Entry | undefined {
    const stats = attempt(() => lstatSync(join(this.#folder, name)), undefined);
    const entry = stats && { name, stats, role, owner: ownerOf(stats) };
    if (entry) this.entries.push(entry);
    return entry;
  }

  /** Returns whether the file has the mark. A power loss can leave any file empty. */
  #addFile(
    name: string,
    role: Entry['role'],
    mark: Mark,
    owner: Entry['owner'] = 'campaign',
  ): boolean {
    const hasMark = (stats: Stats): boolean =>
      stats.isFile() &&
      ((stats.size === 0 && role !== 'artifact') || mark(headOfFile(join(this.#folder, name))));
    const ownerOf = (stats: Stats): Entry['owner'] =>
      attempt(() => hasMark(stats), false) ? owner : 'user';
    return this.#add(name, role, ownerOf)?.owner === owner;
  }

  #namesIn(name: string): string[] {
    const names = attempt(() => readdirSync(join(this.#folder, name)), []);
    return names.sort().map((child) => `${name}/${child}`);
  }

  /** Adds a directory, and returns the paths in it. */
  #open(name: string, role: Entry['role'] = 'folder'): string[] {
    const entry = this.#add(name, role, (stats) => (stats.isDirectory() ? 'campaign' : 'user'));
    return entry?.owner === 'campaign' ? this.#namesIn(name) : [];
  }

  /**
   * Adds the files of a case's nodes, which can have any name and content. Releases up to 0.8.0 wrote
   * no list, so a directory without one counts as a whole.
   */
  #addNodes(root: string): void {
    const list = `${root}/${NODE_LIST_FILE}`;
    const hasList = existsSync(join(this.#folder, list));
    const own = new Set([root, list]);
    const paths = attempt(() => (JSON.parse(this.#read(list)) as unknown[]).map(String), []);
    for (const path of paths) {
      let name = root;
      for (const part of path.split('/')) own.add((name += `/${part}`));
    }
    const addTree = (name: string): void => {
      const owner = !hasList || own.has(name) ? 'campaign' : 'unlisted';
      if (this.#add(name, 'case', () => owner)?.stats.isDirectory())
        for (const child of this.#namesIn(name)) addTree(child);
    };
    addTree(root);
  }

  #addCampaign(name: string, role?: Entry['role']): void {
    if (this.#open(name, role).length === 0) return;
    for (const entry of listEntries(join(this.#folder, name)))
      this.entries.push({ ...entry, name: `${name}/${entry.name}`, role: role ?? entry.role });
  }
}

/**
 * Lists whatever is in the places where a campaign writes, including its stages and the earlier
 * campaigns. `folder` is an absolute path. A directory precedes its contents.
 */
export const listEntries = (folder: string): Entry[] => new Listing(folder).entries;

/** Whether a directory with this name, within a campaign's directory, is a part of that campaign. */
export const isCampaignPart = (name: string): boolean =>
  [
    ...Object.values(CASE_FOLDERS),
    RUNS_FOLDER,
    NODES_FOLDER,
    LOGS_FOLDER,
    UNSHRUNK_FOLDER,
    STAGES_FOLDER,
    PREVIOUS_FOLDER,
  ].includes(name);
