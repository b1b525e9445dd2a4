// The `live` host, which runs the system under test as real processes in real time.

import type { RunningSystem } from '../../../lab/run/system.ts';
import { attentionOf } from '../../../lab/run/watch.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { SystemSource } from '../zeromq/bundle.ts';
import { bundleProcess } from '../zeromq/bundle.ts';
import { executeLive } from './execute.ts';

/**
 * Bundles the system's replica program once. Each execution then starts new processes from that
 * bundle. `code` must be the code loaded from `source`. Rejects with a `bundle` `HostError` if
 * bundling fails.
 */
export async function startLive(source: SystemSource, code: ProtocolRules): Promise<RunningSystem> {
  const bundle = await bundleProcess(source, 'live');
  const program = { name: source.name, file: bundle.file };
  const onExit = (): void => bundle.remove();
  process.once('exit', onExit);
  const inProgress = new Set<Promise<unknown>>();
  return {
    // Concurrent executions are isolated, although they can slow each other down.
    execute: (scenario, options) => {
      const execution = executeLive(program, code, scenario, attentionOf(options));
      const settled = execution.catch(() => undefined).finally(() => inProgress.delete(settled));
      inProgress.add(settled);
      return execution;
    },
    stop: async () => {
      await Promise.all(inProgress);
      onExit();
      process.removeListener('exit', onExit);
    },
  };
}
