// Starts the programs of a definition as plain child processes, for the random-kill loop.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

interface Member {
  readonly url: string;
  ready(): Promise<void>;
  restart(): Promise<void>;
  stop(): Promise<void>;
}

type Roles = Record<string, Member[]>;

interface Program {
  readonly entry: URL;
  env(node: { port: number; dir: string; roles: Roles }): NodeJS.ProcessEnv;
}

interface Role {
  /** A role without a program is PostgreSQL. */
  readonly node?: Program;
  readonly nodes?: number;
  readonly listens?: boolean;
  readonly faults?: readonly string[];
  setup?(database: { url: string }): Promise<void>;
}

export interface Topology {
  readonly node: Program;
  readonly roles?: Record<string, Role>;
}

export interface Deployment {
  readonly main: Member;
  readonly roles: Roles;
  /** The members that may crash. */
  readonly targets: readonly Member[];
  stop(): Promise<void>;
}

/** A program that exits by itself causes an uncaught error. */
async function startProgram(program: Program, roles: Roles, listens = true): Promise<Member> {
  const probe = createServer();
  await once(probe.listen(0), 'listening');
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), 'close');
  const url = `http://127.0.0.1:${port}`;
  const env = program.env({ port, dir: mkdtempSync(resolve('data-')), roles });
  const launch = () =>
    spawn(process.execPath, [fileURLToPath(program.entry)], { env, stdio: 'inherit' }).on(
      'exit',
      (code) => {
        if (code !== null) throw new Error(`${program.entry.href} exited with status ${code}`);
      },
    );
  async function waitUntilHealthy(): Promise<void> {
    if (!listens) return;
    while (!(await fetch(`${url}/health`).catch(() => null))) await sleep(200);
  }
  let child = launch();
  const kill = () => child.kill('SIGKILL');
  const end = async () => kill() && once(child, 'exit');
  process.on('exit', kill);
  let ready = waitUntilHealthy();
  await ready;
  return {
    url,
    ready: () => ready,
    restart: () =>
      (ready = end().then(() => {
        child = launch();
        return waitUntilHealthy();
      })),
    async stop() {
      await end();
      process.off('exit', kill);
    },
  };
}

/** The server is shared, so a restart only ends the connections to this database. */
async function openDatabase(role: Role): Promise<Member> {
  const url = String(process.env['SERVICE']);
  const { Pool } = await import('pg');
  const admin = new Pool({ connectionString: url, max: 1 });
  async function restart(): Promise<void> {
    await admin.query(`select pg_terminate_backend(pid) from pg_stat_activity
      where datname = current_database() and pid <> pg_backend_pid()`);
  }
  await restart();
  await admin.query('drop schema public cascade; create schema public');
  await role.setup?.({ url });
  return { url, ready: async () => {}, restart, stop: () => admin.end() };
}

export async function deploy(topology: Topology): Promise<Deployment> {
  const roles: Roles = {};
  const targets: Member[] = [];
  for (const [name, role] of Object.entries(topology.roles ?? {})) {
    const start = () =>
      role.node ? startProgram(role.node, roles, role.listens) : openDatabase(role);
    const members = await Promise.all(Array.from({ length: role.nodes ?? 1 }, start));
    roles[name] = members;
    if (role.faults?.includes('crash') ?? true) targets.push(...members);
  }
  const main = await startProgram(topology.node, roles);
  async function stop(): Promise<void> {
    await Promise.all([main, ...Object.values(roles).flat()].map((member) => member.stop()));
  }
  return { main, roles, targets: [main, ...targets], stop };
}
