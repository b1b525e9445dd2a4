// The general generator of cases with many faults. Each case first draws its own configuration, and so
// concentrates on a few faults, paces and operations (swarm testing; Groce et al., ISSTA 2012).

import type { Fault } from '../../faults/fault.ts';
import { awaitedFaultOf } from '../../faults/fault.ts';
import type { Arbitrary, Draw } from '../draw.ts';
import { chance, composite, logUniform, seeds } from '../draw.ts';
import { withQuiet } from '../quiet.ts';
import type { ScenarioParts } from '../stage.ts';
import { firstNodes, harshestCrash, withinDownLimit } from '../stage.ts';
import { lastingEndsOf, withTurns } from '../turns.ts';
import type { Conditions } from './choices.ts';
import { loadsOf } from './load.ts';
import { plainFaults } from './moves.ts';
import type { Scene, SwarmSettings } from './settings.ts';
import { configurationsOf, trackKindsOf } from './configuration.ts';
import { slownessOf, tracksOf } from './tracks.ts';

export const allowsSwarm = ({ stage }: Pick<SwarmSettings, 'stage'>): boolean =>
  trackKindsOf(stage).length > 0;

const SLOWEST_UNIT_MS = 10_000;

function sceneOf(settings: SwarmSettings, { pace, isSlow, length }: Conditions, draw: Draw): Scene {
  const { reactionMs, unitsMax, affordableMs } = settings;
  const units = Math.min(length, unitsMax, Math.max(3, (affordableMs ?? Infinity) / reactionMs));
  const slowestMs = Math.min(SLOWEST_UNIT_MS, (affordableMs ?? 0) / units);
  const unitMs =
    isSlow && slowestMs > reactionMs ? draw(logUniform(reactionMs, slowestMs)) : pace * reactionMs;
  return { ...settings, unitMs, lengthMs: Math.ceil(unitMs * units) };
}

/** Damage on disk shows only when a node reads its files again. */
function restartsOf({ stage, lengthMs, unitMs, faultMsMax }: Scene, draw: Draw): Fault[] {
  const kind = harshestCrash(stage);
  if (kind === undefined) return [];
  const losesAll = draw(chance(0.5));
  const durations = logUniform(1, Math.min(faultMsMax, 2 * unitMs)).map(Math.ceil);
  return firstNodes(stage.servers).map((node) =>
    draw(plainFaults(kind, losesAll)(node, { atMs: lengthMs, forMs: draw(durations) })),
  );
}

/** Removes the names that nothing waits for. */
function withUsedIds(parts: ScenarioParts): ScenarioParts {
  const waiting = [...parts.faults, ...parts.clients.flatMap(({ operations }) => operations)];
  const used = new Set(waiting.map(({ after }) => awaitedFaultOf(after)));
  const faults = parts.faults.map(({ id, ...fault }) =>
    used.has(id ?? '') ? { id, ...fault } : fault,
  );
  return { ...parts, faults: faults as Fault[] };
}

/** Requires `allowsSwarm`. */
export const swarmCases = (settings: SwarmSettings): Arbitrary<ScenarioParts> =>
  composite((draw) => {
    const { stage, server, reactionMs } = settings;
    const configuration = draw(configurationsOf(settings));
    const { ending, rests } = configuration;
    const scene = sceneOf(settings, configuration, draw);
    const tracks = draw(tracksOf(scene, configuration.tracks));
    const faults = withinDownLimit(stage, [
      ...draw(slownessOf(scene, configuration)),
      ...tracks.flat(),
      ...(ending === 'restart' && server ? restartsOf(scene, draw) : []),
    ]).sort((left, right) => left.atMs - right.atMs);
    const parts = withUsedIds({
      ...draw(loadsOf(scene, configuration, tracks)),
      replicas: stage.replicas,
      faults: [
        ...faults,
        ...(ending === 'lasting'
          ? draw(lastingEndsOf(stage, server?.tolerances ?? [], faults))
          : []),
      ],
      seed: draw(seeds),
    });
    if (server === undefined) return parts;
    const ended = ending === 'turns' ? draw(withTurns(stage, server.tolerances, parts)) : parts;
    return {
      ...(rests && server.quiet ? withQuiet(ended, server.quiet) : ended),
      pollMs: Math.ceil(Math.max(reactionMs, scene.unitMs / 4)),
      // The faults continue after the last request.
      backgroundMs: 0,
    };
  });
