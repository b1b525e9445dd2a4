// Draws the configuration of a case. It starts from a theme, and each usual value departs from that as often
// as the case is bold.

import type { FaultKind } from '../../faults/fault.ts';
import { CRASH_KINDS, customNameOf, cutsPower } from '../../faults/fault.ts';
import type { Arbitrary, Draw } from '../draw.ts';
import { chance, composite, oneOf, someOf, weighted } from '../draw.ts';
import type { Stage } from '../stage.ts';
import { allowsKind, destroysData, firstNodes } from '../stage.ts';
import { kindsBesideAbsence } from '../turns.ts';
import type { Conditions, Track, Volleys } from './choices.ts';
import { conditionChoices, trackChoices, varied, volleyChoices } from './choices.ts';
import type { SwarmSettings } from './settings.ts';
import type { Theme, Usual } from './themes.ts';
import { AT_MARKS, NO_THEME, themesOf } from './themes.ts';

export interface Configuration extends Conditions {
  readonly tracks: readonly (Track & { readonly kinds: readonly FaultKind[] })[];
  readonly volleys: readonly Volleys[];
}

/** The odds of each group in a track that belongs to no theme. Any other kind has the weight 1. */
const WEIGHTS: Readonly<Record<string, number>> = {
  partition: 5,
  crash: 5,
  custom: 6,
  pause: 4,
  'client-link': 3,
  drop: 2,
};

export function groupOf(kind: FaultKind): string {
  if (customNameOf(kind) !== null) return 'custom';
  return CRASH_KINDS.includes(kind) && !destroysData(kind) ? 'crash' : kind;
}

/** `idle` has no effect on requests with fixed times. A case has quiet stretches of its own instead. */
export const trackKindsOf = (stage: Stage): FaultKind[] =>
  stage.faults.filter(
    (kind) => kind !== 'idle' && stage.targets.some((node) => allowsKind(stage, kind, node)),
  );

function tracksOf(
  settings: SwarmSettings,
  theme: Theme,
  boldness: number,
  enabled: readonly FaultKind[],
  draw: Draw,
): Configuration['tracks'] {
  const groups = [...new Set(enabled.map(groupOf))];
  const trackOf = (group: string, usual: Usual<Track>): Configuration['tracks'][number] => {
    const kinds = enabled.filter((kind) => groupOf(kind) === group);
    const track = draw(varied(trackChoices(settings, group), usual, boldness));
    const harsh = track.losesAll ? kinds.filter(cutsPower) : [];
    return { ...track, kinds: draw(someOf(harsh.length > 0 ? harsh : kinds)) };
  };
  const hasMarks = settings.server?.triggers.some(({ event }) => event === 'marks');
  const marked: Theme['tracks'] =
    hasMarks && theme !== NO_THEME ? [[0.6, [draw(oneOf('crash', 'partition'))], AT_MARKS]] : [];
  const usual = [...theme.tracks, ...marked].flatMap(([odds, preferred, values]) => {
    const group = preferred.find((each) => groups.includes(each));
    return group !== undefined && draw(chance(odds)) ? trackOf(group, values) : [];
  });
  const anyGroup = weighted(...groups.map((group) => [WEIGHTS[group] ?? 1, group] as const));
  const further =
    usual.length === 0 ? draw(oneOf(1, 2, 2, 3, 3, 4)) : Number(draw(chance(2 * boldness)));
  return [...usual, ...firstNodes(further).map(() => trackOf(draw(anyGroup), {}))];
}

export const configurationsOf = (settings: SwarmSettings): Arbitrary<Configuration> =>
  composite((draw) => {
    const { stage, server } = settings;
    const theme = draw(themesOf(settings));
    const boldness = draw(weighted([7, 0], [2, 0.04], [1, 0.2]));
    const drawn = draw(varied(conditionChoices(settings), theme.conditions, boldness));
    const safe = kindsBesideAbsence(stage, server?.tolerances ?? [], server?.finalFaults ?? []);
    const beside = trackKindsOf({ ...stage, faults: safe });
    const ending = drawn.ending === 'lasting' && beside.length === 0 ? 'healed' : drawn.ending;
    const enabled = ending === 'lasting' ? beside : trackKindsOf(stage);
    const hasSlowDisks = drawn.hasSlowDisks && server?.hasSlowDisks === true;
    const usual = theme.volleys.filter(([odds]) => draw(chance(odds))).map(([, values]) => values);
    const free =
      theme === NO_THEME
        ? draw(drawn.clients > 0 ? oneOf(0, 0, 1, 2) : oneOf(1, 2))
        : Number(draw(chance(boldness)));
    return {
      ...drawn,
      ending,
      hasSlowDisks,
      tracks: tracksOf(settings, theme, boldness, enabled, draw),
      volleys: [...usual, ...firstNodes(free).map(() => ({}))].map((values) =>
        draw(varied(volleyChoices(settings), values, boldness)),
      ),
    };
  });
