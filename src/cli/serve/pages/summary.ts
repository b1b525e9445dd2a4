// Summarizes a campaign in any state for use in lists, filters and headlines.

import { pluralize, formatDecimal } from '../../../base/numbers.ts';
import {
  corpusResultsWith,
  campaignVerdict,
  describePartialPass,
} from '../../../lab/campaign/verdict.ts';
import { totalsOf } from '../../../lab/campaign/whole-campaign.ts';
import { describeStoppedStage, subjectOf } from '../../../report/campaign/stages.ts';
import { escapeInvisible } from '../../../report/view/format.ts';
import type { FindingOutput } from '../../../schemas/output.ts';
import type { Campaign } from '../campaigns.ts';

/** The status categories that determine a campaign's color and which filters it matches. */
export const KINDS = [
  'running',
  'violation',
  'unknown',
  'linearizable',
  'died',
  'failed',
  'unreadable',
] as const;
export type Kind = (typeof KINDS)[number];

export const KIND_NAMES: Readonly<Record<Kind, string>> = {
  running: 'running',
  violation: 'violation',
  unknown: 'unknown',
  linearizable: 'passed',
  died: 'died',
  failed: 'failed',
  unreadable: 'unreadable',
};

const SYMBOLS: Readonly<Record<Kind, string>> = {
  running: '●',
  violation: '✗',
  unknown: '?',
  linearizable: '✓',
  died: '!',
  failed: '!',
  unreadable: '!',
};

export interface Summary {
  readonly kind: Kind;
  /**
   * The category used for styling. A running campaign that has found a violation is styled as a
   * violation.
   */
  readonly tone: Kind;
  readonly sign: string;
  /** The badge text. */
  readonly label: string;
  /** The system name. Empty if the campaign's files are unreadable. */
  readonly system: string;
  /** A short description of the system, host and seed. */
  readonly about: string;
  readonly cases: string;
  readonly findings: readonly FindingOutput[];
  /** The campaign's result as one sentence. */
  readonly sentence: string;
}

type BaseSummary = Omit<Summary, 'sign' | 'tone' | 'kind'> & { readonly kind: Kind };

function liveSummary(status: Extract<Campaign['status'], { live: unknown }>): BaseSummary {
  const { system, host, seed, findings, progress } = status.live;
  const { cases, casesMax, casesPerSecond, verdicts } = progress;
  const limitText = casesMax === null ? '' : ` of ${casesMax.toLocaleString('en')}`;
  const name = escapeInvisible(system);
  const base = {
    system,
    about: `${name} on ${host}, seed ${String(seed)}`,
    findings,
    cases: `${cases.toLocaleString('en')}${limitText} ${cases === 1 && limitText === '' ? 'case' : 'cases'}`,
  };
  const findingsText = findings.length === 0 ? '' : `, ${pluralize(findings.length, 'finding')}`;
  switch (status.kind) {
    case 'running': {
      const failed = verdicts.violation;
      const sentence =
        failed > 0
          ? `${name} has failed in ${failed.toLocaleString('en')} of ${pluralize(cases, 'case')} so far.`
          : `${name} has passed ${pluralize(cases, 'case')} so far.`;
      const rate = `, ${formatDecimal(casesPerSecond)}/s`;
      const label = `running${findingsText}`;
      return { ...base, kind: 'running', label, cases: base.cases + rate, sentence };
    }
    case 'died':
      return {
        ...base,
        kind: 'died',
        label: `died${findingsText}`,
        sentence: `The campaign on ${name} died after ${pluralize(cases, 'case')}.`,
      };
    case 'failed':
      return {
        ...base,
        kind: 'failed',
        label: `failed${findingsText}`,
        sentence: `The campaign on ${name} stopped with an error.`,
      };
  }
}

function failureLabel(findings: number, corpusFailures: number, violations: number): string {
  if (findings > 0) return pluralize(findings, 'finding');
  if (corpusFailures > 0) return pluralize(corpusFailures, 'corpus failure');
  return pluralize(violations, 'violation');
}

function endedSummary({ campaign }: Extract<Campaign['status'], { kind: 'ended' }>): BaseSummary {
  const { system, host, seed, findings, ended } = campaign;
  const { casesPerSecond } = totalsOf(campaign);
  const { system: subject, cases, verdicts } = subjectOf(campaign);
  const { violation } = verdicts;
  const corpusFailures = corpusResultsWith('violation', campaign).length;
  const name = escapeInvisible(subject);
  const kind = campaignVerdict(campaign);
  const passed = verdicts.linearizable + verdicts.holds;
  const partial = describePartialPass(campaign);
  const interrupted = ended?.kind === 'interrupt' ? ', interrupted' : '';
  const label =
    kind === 'violation'
      ? failureLabel(findings.length, corpusFailures, violation)
      : kind === 'unknown'
        ? 'undecided'
        : `no findings${partial === null ? '' : ', but partial'}`;
  const caseCount = `${cases.toLocaleString('en')} ${cases === 1 ? 'case' : 'cases'}`;
  const sentence =
    violation > 0
      ? `${name} failed in ${violation.toLocaleString('en')} of ${caseCount}.`
      : `${name} passed ${passed.toLocaleString('en')} of ${caseCount}.${partial === null ? '' : ` This is a ${partial}.`}`;
  return {
    kind,
    label,
    system,
    findings,
    sentence: escapeInvisible(describeStoppedStage(campaign) ?? sentence),
    about: `${escapeInvisible(system)} on ${host}, seed ${String(seed)}${interrupted}`,
    cases: `${caseCount}, ${formatDecimal(casesPerSecond)}/s`,
  };
}

function baseSummaryOf({ status }: Campaign): BaseSummary {
  switch (status.kind) {
    case 'running':
    case 'died':
    case 'failed':
      return liveSummary(status);
    case 'ended':
      return endedSummary(status);
    case 'unreadable':
      return {
        kind: 'unreadable',
        label: 'unreadable',
        system: '',
        about: escapeInvisible(status.why),
        cases: '',
        findings: [],
        sentence: 'The files of this campaign cannot be read.',
      };
  }
}

const isFailing = ({ status }: Campaign): boolean =>
  status.kind === 'running' && status.live.progress.verdicts.violation > 0;

export function summaryOf(campaign: Campaign): Summary {
  const base = baseSummaryOf(campaign);
  const tone = isFailing(campaign) ? 'violation' : base.kind;
  return { ...base, tone, sign: SYMBOLS[tone] };
}
