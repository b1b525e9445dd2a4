// A cluster of `kvpaxos serve` processes that a test operates as the runbook describes.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { claimPorts } from '../../../src/platform/ports.ts';
import { ownProgram } from '../../../src/runner/workers/own-program.ts';
import type { Format } from '../../../src/kvpaxos/protocol/configuration.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import { initialRecords, initialSnapshot } from '../../../src/kvpaxos/replica/bootstrap.ts';
import { connect } from '../../../src/kvpaxos/runtime/client/connect.ts';
import type { ReplicaConfig } from '../../../src/kvpaxos/runtime/config.ts';
import { formatFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import type { ReplicaStatus } from '../../../src/kvpaxos/runtime/status.ts';
import { formatConfig } from '../../../src/kvpaxos/schemas/config.ts';
import { createStoreCli } from './cli-harness.ts';

/** Each status query connects to every replica, so frequent polling would be expensive. */
export const PATIENT = { timeout: 60_000, interval: 200 };

export class Deployment {
  readonly cli = createStoreCli();
  readonly #ports: readonly number[];
  readonly #children = new Map<number, ChildProcess>();
  readonly ids: readonly number[];
  readonly voters: readonly number[];
  cluster = '00000000000000a1';
  settings: NonNullable<ReplicaConfig['settings']> = {};
  log = '';

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
    this.ids = Array.from({ length: ports.length / 3 }, (_, id) => id);
    this.voters = this.ids.slice(0, 3);
    this.cli.env['KVPAXOS_ENDPOINTS'] = this.ids.map((id) => this.endpoint(id)).join();
    onTestFailed(() => console.log(this.log));
    onTestFinished(async () => {
      await this.kill(...this.ids);
      this.cli.cleanUp();
    });
  }

  /** The first three replicas are the voters, and get directories of `format`. */
  static async create(size: number, format: Format = 4) {
    const deployment = new Deployment((await claimPorts(3 * size)).ports);
    const voters = deployment.voters.map(replicaId);
    const snapshot = initialSnapshot(firstConfiguration(voters, undefined, format));
    for (const id of voters)
      await formatFiles(deployment.dir(id), { records: initialRecords(id), snapshot }, { format });
    return deployment;
  }

  dir = (id: number) => join(this.cli.directory, `r${String(id)}`);
  port = (id: number, offset = 0) => this.#ports[3 * id + offset] ?? 0;
  endpoint = (id: number, offset = 0) => `tcp://127.0.0.1:${String(this.port(id, offset))}`;
  wipe = (id: number) => rmSync(this.dir(id), { recursive: true });
  health = async (id: number) =>
    (await fetch(`http://127.0.0.1:${String(this.port(id, 2))}/health`)).status;

  config(replica: number): ReplicaConfig {
    const { cluster, voters, settings } = this;
    const replicas = this.ids.map((id) => ({
      id,
      client: this.endpoint(id),
      peer: this.endpoint(id, 1),
    }));
    return { cluster, replica, dir: this.dir(replica), voters, replicas, settings };
  }

  writeConfig(id: number) {
    writeFileSync(`${this.dir(id)}.yaml`, formatConfig(this.config(id)));
    return `${this.dir(id)}.yaml`;
  }

  start(ids: readonly number[], prefix: readonly string[] = []) {
    const { flags, file } = ownProgram('kvpaxos');
    for (const id of ids) {
      const options = ['--config', this.writeConfig(id), '--metrics', String(this.port(id, 2))];
      const [command = '', ...args] = [
        ...prefix,
        process.execPath,
        ...flags,
        file,
        'serve',
        ...options,
      ];
      const child = spawn(command, args);
      child.stderr.on('data', (data) => (this.log += String(data)));
      child.once('exit', () => this.#children.delete(id));
      this.#children.set(id, child);
    }
  }

  async kill(...ids: number[]) {
    const children = ids.flatMap((id) => this.#children.get(id) ?? []);
    for (const child of children) child.kill('SIGKILL');
    await Promise.all(children.map((child) => once(child, 'close')));
  }

  /** Runs a command, which must succeed at the first attempt. */
  async run(...argv: string[]) {
    const { code, stdout, stderr } = await this.cli.run(...argv);
    expect(code, `${argv.join(' ')}: ${stderr}\n${this.log}`).toBe(0);
    return stdout;
  }

  /** Waits until `kvpaxos status` shows each replica in a role that matches `role`. */
  async untilRole(ids: readonly number[], role = 'follower|leader') {
    const rows = new RegExp(ids.map((id) => `^${String(id)} +(${role})`).join('.*'), 'ms');
    await expect.poll(async () => (await this.cli.run('status')).stdout, PATIENT).toMatch(rows);
  }

  async untilConfigured(ids: readonly number[], expected: object) {
    const configurations = async () => {
      const { replicas } = JSON.parse(await this.run('status', '--json')) as {
        replicas: { status: ReplicaStatus | null }[];
      };
      return ids.map((id) => replicas[id]?.status?.configuration);
    };
    await expect.poll(configurations, PATIENT).toMatchObject(ids.map(() => expected));
  }

  async connect(ids = this.ids) {
    const client = await connect({
      endpoints: ids.map((id) => this.endpoint(id)),
      timeoutMs: 60_000,
    });
    onTestFinished(() => client.close());
    return client;
  }
}
