// Checks that the native ZeroMQ library works on this machine.

import type { Probe } from '../../../doctor/probe.ts';
import { probePassed } from '../../../doctor/probe.ts';
import { assertZeromqWorks } from '../../../platform/host.ts';

const TIMEOUT_MS = 5000;

export const ZEROMQ_PROBE: Probe = {
  name: 'zeromq',
  purpose: 'kvpaxos and the zeromq and live hosts',
  isRequired: true,
  advice: 'run npm rebuild zeromq, or use --host sim',
  run: async () => {
    assertZeromqWorks();
    const { Pull, Push, version } = await import('zeromq');
    const pull = new Pull({ receiveTimeout: TIMEOUT_MS, linger: 0 });
    const push = new Push({ sendTimeout: TIMEOUT_MS, linger: 0 });
    try {
      await pull.bind('tcp://127.0.0.1:*');
      push.connect(pull.lastEndpoint ?? '');
      await push.send('hello');
      await pull.receive();
      return probePassed(`${version}: sent and received a test message`);
    } finally {
      push.close();
      pull.close();
    }
  },
};
