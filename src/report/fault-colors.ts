// Assigns a diagram color to each fault kind.

import type { Fault } from '../lab/faults/fault.ts';
import type { FaultColor, ServerFaultKind } from '../lab/faults/traits.ts';
import { kindsWith } from '../lab/faults/traits.ts';

/** The kinds that systems add through declaration merging. */
const ADDED_KINDS: Record<Exclude<Fault['kind'], ServerFaultKind>, FaultColor> = {
  upgrade: 'crash',
  'wrong-folder': 'crash',
  'change-settings': 'crash',
  move: 'crash',
  reconfigure: 'learn',
  transfer: 'learn',
  'second-start': 'learn',
  diverge: 'learn',
};

/** A kind that has none of these colors gets the color of link faults. */
export const FAULT_COLOR_GROUPS = (['partition', 'crash', 'learn', 'pause'] as const).map(
  (color) => ({
    color,
    kinds: [
      ...kindsWith({ color: [color] }),
      ...Object.entries(ADDED_KINDS).flatMap(([kind, own]) => (own === color ? kind : [])),
    ],
  }),
);
