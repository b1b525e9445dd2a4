// Starts the instances of a system that run, shrink and confirm cases.

import type { StartRequest } from '../../run/confinement.ts';
import type { RunOutcome } from '../../run/outcome.ts';
import type { RunningSystem, SystemUnderTest, HostName } from '../../run/system.ts';
import { capabilitiesOf } from '../../run/system.ts';
import type { Attention } from '../../run/watch.ts';
import { withRunOptions } from '../../run/watch.ts';
import type { Scenario } from '../../scenario/scenario.ts';

export interface StartedHosts {
  /** The system on the host that runs the cases. */
  readonly running: RunningSystem;
  /** The instance for shrinking: the simulator if it can stand in for the host, otherwise `running`. */
  readonly sim: RunningSystem;
  /** Starts a further instance, which the caller must stop. `live` is confined unless it runs the cases. */
  readonly start: (host: HostName, request?: StartRequest) => Promise<RunningSystem>;
  /** Runs a scenario over ZeroMQ. */
  readonly confirm: (scenario: Scenario) => Promise<RunOutcome>;
  stop(): Promise<void>;
}

/** `attention` applies to every start and every run. `wrap` receives the instance that runs the cases. */
export async function startHosts(
  system: SystemUnderTest,
  host: HostName,
  attention: Attention = {},
  wrap = (running: RunningSystem): RunningSystem => running,
): Promise<StartedHosts> {
  const start = async (name: HostName, given?: StartRequest): Promise<RunningSystem> => {
    const isConfined = name === 'live' && host !== 'live';
    const request: StartRequest = { ...attention, ...given, isConfined };
    return withRunOptions(await system.start(name, request), attention);
  };
  const running = wrap(await start(host));
  const needsSimulator =
    host !== 'sim' && system.hosts.includes('sim') && !capabilitiesOf(system, host).followsOrder;
  const sim = needsSimulator ? await start('sim') : running;
  let zeromq: RunningSystem | null = host === 'zeromq' ? running : null;
  return {
    running,
    sim,
    start,
    confirm: async (scenario) => (zeromq ??= await start('zeromq')).execute(scenario),
    async stop() {
      for (const instance of new Set([running, sim, zeromq])) await instance?.stop();
    },
  };
}
