// Converts the campaign results and checkpoints of earlier releases to the current form, before their
// schema checks them. A malformed part passes through unchanged, so that the schema reports it.
//
// A migration adds only facts that follow from the file. Releases up to 0.2.0 recorded no `evidence`,
// so their campaigns still have none.

import { EMPTY_SUM } from '../lab/campaign/execution/batch.ts';
import { summarizeCounts } from '../lab/campaign/statistics/summary.ts';
import { TOTAL_FIELDS } from '../lab/campaign/whole-campaign.ts';
import { PORTFOLIO, REMOVED_STRATEGIES } from '../lab/generate/strategies.ts';

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Migrates each object in the list `name`, if there is such a list. */
function withList(fields: Fields, name: string, migrate: (item: Fields) => Fields): Fields {
  const list = fields[name];
  if (!Array.isArray(list)) return fields;
  return {
    ...fields,
    [name]: list.map((item: unknown) => (isFields(item) ? migrate(item) : item)),
  };
}

/** In 0.5.0, only this sentence says that a simulated program contacted an outside server. */
const namesOutsideServer = (message: unknown): boolean =>
  String(message).endsWith('Real processes would reach that server, and could change its data');

/** In 0.5.0, only the sentence says why a finding was not tried on real processes. */
function skipReasonIn(liveError: string): string | null {
  if (namesOutsideServer(liveError)) return 'outside-server';
  if (!liveError.startsWith('a run takes')) return null;
  return liveError.includes('settleMs') ? 'no-settle-time' : 'too-slow';
}

function migrateFinding(finding: Fields): Fields {
  const { confirmed } = finding;
  if (!isFields(confirmed) || typeof confirmed['liveError'] !== 'string') return finding;
  const liveSkipped = skipReasonIn(confirmed['liveError']);
  return liveSkipped === null ? finding : { ...finding, confirmed: { liveSkipped, ...confirmed } };
}

/** Releases up to 0.8.0 list the reasons in `vacuous`. Up to 0.2.0, `inconclusive` is absent. */
function withGaps(campaign: Fields): Fields {
  const { vacuous, ...rest } = campaign;
  if (!Array.isArray(vacuous)) return campaign;
  const inconclusive = vacuous.map((reason: unknown) => ({
    reason,
    remedy: 'run the campaign again to see the remedy',
    mayBeChance: false,
  }));
  return { inconclusive, ...rest };
}

const withoutDoubts = ({ doubts: _doubts, ...rest }: Fields): Fields => rest;

/** 0.8.0 lists `doubts` beside a pass. Each is an observation that the definition has to decide. */
const gapsOfDoubts = (...owners: unknown[]): Fields[] =>
  owners
    .flat()
    .flatMap((owner) => (isFields(owner) ? (owner['doubts'] ?? []) : []))
    .filter(isFields)
    .map(({ observation, remedy }) => ({ reason: observation, remedy }));

/** Replaces the doubts of `totals.evidence` with `gaps`. */
function withEvidenceGaps(totals: Fields, gaps: readonly Fields[]): Fields {
  const { evidence } = totals;
  if (!isFields(evidence)) return totals;
  return { ...totals, evidence: { ...withoutDoubts(evidence), ...(gaps.length > 0 && { gaps }) } };
}

function migrateDoubts(campaign: Fields): Fields {
  const { evidence, corpus, verdicts, inconclusive = [] } = campaign;
  const gaps = gapsOfDoubts(evidence, corpus);
  const migrated = withEvidenceGaps(withList(campaign, 'corpus', withoutDoubts), gaps);
  if (gaps.length === 0 || (isFields(verdicts) && verdicts['violation'] !== 0)) return migrated;
  const added = gaps.map((gap) => ({ ...gap, mayBeChance: false }));
  return { ...migrated, inconclusive: [inconclusive, added].flat() };
}

const migrateResult = (campaign: Fields): Fields =>
  withList(migrateDoubts(withGaps(campaign)), 'findings', migrateFinding);

/**
 * Removes the fields that follow from the stages, and restores those of the first stage. Releases up to
 * 0.8.0 wrote this form.
 */
function withoutTotals(file: Fields): Fields {
  const { verdict: _verdict, unappliedFaults: _unapplied, firstStage, ...campaign } = file;
  if (!isFields(firstStage)) return campaign;
  const shared = Object.entries(campaign).filter(
    ([name]) => !TOTAL_FIELDS.some((total) => total === name),
  );
  return { ...Object.fromEntries(shared), ...firstStage };
}

/** In 0.8.0, a stage that an error stopped before any case has no statistics. */
const migrateStage = (stage: Fields): Fields =>
  migrateResult(
    stage['cases'] === 0
      ? { coverage: EMPTY_SUM.coverage, ...summarizeCounts(EMPTY_SUM), ...stage }
      : stage,
  );

/** Migrates a `linlab/campaign@1` file. */
export const migrateCampaign = (file: unknown): unknown =>
  isFields(file) ? withList(migrateResult(withoutTotals(file)), 'deployed', migrateStage) : file;

const migrateBrokenCase = (broken: Fields): Fields =>
  namesOutsideServer(broken['message']) ? { isOutside: true, ...broken } : broken;

/** The results of another plan stay, and the current plan starts at the next case. */
function withPlan(progress: Fields, sum: Fields, planVersion: number): Fields {
  if (progress['planVersion'] === planVersion) return { ...progress, sum };
  const { evidence, cases } = sum;
  const { shard } = progress;
  return {
    ...progress,
    sum: isFields(evidence) ? { ...sum, evidence: { ...evidence, plan: undefined } } : sum,
    observations: {},
    planStart: Number(cases) * (isFields(shard) ? Number(shard['of']) : 1) || 0,
    planVersion,
  };
}

/**
 * A campaign with a removed strategy continues with the default mix. Named strategies select other planned
 * cases, so its plan counts as another version. `knowledge` is the state of the strategy `novelty`.
 */
function withCurrentStrategies({ knowledge: _knowledge, ...progress }: Fields): Fields {
  const isOutdated = [progress['strategies']]
    .flat()
    .some((name) => REMOVED_STRATEGIES.includes(String(name)));
  return isOutdated ? { ...progress, strategies: PORTFOLIO, planVersion: undefined } : progress;
}

/** Migrates a `linlab/progress@1` file to the plan with the given version. */
export function migrateProgress(file: unknown, planVersion: number): unknown {
  if (!isFields(file) || !isFields(file['sum'])) return file;
  const { corpus } = file;
  const gaps = gapsOfDoubts(file['sum']['evidence'], isFields(corpus) && corpus['results']);
  const sum = withEvidenceGaps(withList(file['sum'], 'broken', migrateBrokenCase), gaps);
  const progress = withList(withList(file, 'findings', migrateFinding), 'deployed', migrateStage);
  const results = isFields(corpus) && { corpus: withList(corpus, 'results', withoutDoubts) };
  return withPlan(withCurrentStrategies({ ...progress, ...results }), sum, planVersion);
}

/** Migrates a `linlab/live@1` file. Releases up to 0.8.0 list the share of each strategy. */
export function migrateLive(file: unknown): unknown {
  if (!isFields(file) || !isFields(file['progress'])) return file;
  const { strategies: _strategies, ...progress } = file['progress'];
  return { ...file, progress };
}
