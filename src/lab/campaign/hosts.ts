// Starts the instances of a system that run, shrink and confirm cases.

import type { RunOutcome } from '../run/outcome.ts';
import type { RunningSystem, SystemUnderTest, HostName } from '../run/system.ts';
import { capabilitiesOf } from '../run/system.ts';
import type { Scenario } from '../scenario/scenario.ts';

export interface StartedHosts {
  /** The system on the host that runs the cases. */
  readonly running: RunningSystem;
  /** The instance for shrinking: the simulator if it can stand in for the host, otherwise `running`. */
  readonly sim: RunningSystem;
  /** Runs a scenario over ZeroMQ. */
  readonly confirm: (scenario: Scenario) => Promise<RunOutcome>;
  stop(): Promise<void>;
}

export async function startHosts(system: SystemUnderTest, host: HostName): Promise<StartedHosts> {
  const running = await system.start(host);
  const needsSimulator =
    host !== 'sim' && system.hosts.includes('sim') && !capabilitiesOf(system, host).followsOrder;
  const sim = needsSimulator ? await system.start('sim') : running;
  let zeromq: RunningSystem | null = host === 'zeromq' ? running : null;
  return {
    running,
    sim,
    confirm: async (scenario) => (zeromq ??= await system.start('zeromq')).execute(scenario),
    async stop() {
      for (const instance of new Set([running, sim, zeromq])) await instance?.stop();
    },
  };
}
