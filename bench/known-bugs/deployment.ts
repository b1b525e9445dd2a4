// Starts the programs of a definition as plain child processes, for the random-kill loop.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { ClusterNode, NodeAddress, Role } from 'linlab';
import { acceptsConnections, claimPorts, HOST } from '../../src/platform/ports.ts';
import type { ProcessDefinition } from '../../src/systems/server/definition.ts';
import { LoopError } from './loop.ts';

export type Definition = Omit<ProcessDefinition, 'model'> & Partial<ProcessDefinition>;
type Program = Omit<Role, 'setup'>;

const FAILED_STARTS_MAX = 5;
const PORTS_MAX = 30;
/** A worker has no port, so it counts as started after this time. */
const WORKER_START_MS = 1000;

function launch({ node: program, command }: Program, node: ClusterNode): ChildProcess {
  if (program === undefined) {
    const words = typeof command === 'function' ? command(node) : '';
    if (typeof words === 'string')
      throw new Error('The baseline needs `command` to return a list.');
    return spawn(String(words[0]), words.slice(1), { stdio: ['ignore', 'ignore', 'pipe'] });
  }
  const { entry, args = [], env } = program;
  const file = entry instanceof URL ? fileURLToPath(entry) : entry;
  const words = [file, ...(typeof args === 'function' ? args(node) : args)].map(String);
  const variables = (typeof env === 'function' ? env(node) : env) as NodeJS.ProcessEnv;
  return spawn(process.execPath, words, { env: variables, stdio: ['ignore', 'ignore', 'pipe'] });
}

/** A program that exits starts again. An uncaught exception or a restart loop is an uncaught `LoopError`. */
export class Member {
  readonly program: Program;
  readonly node: ClusterNode;
  /** A paused process counts as up. */
  isUp = false;
  #child: ChildProcess | null = null;
  #failedStarts = 0;

  constructor(program: Program, node: ClusterNode) {
    [this.program, this.node] = [program, node];
  }

  #launch(): void {
    const child = (this.#child = launch(this.program, this.node));
    const kill = (): boolean => child.kill('SIGKILL');
    let output = '';
    process.setMaxListeners(0).on('exit', kill);
    child.stderr?.on('data', (text) => (output = (output + text).slice(-3000)));
    child.on('close', () => {
      process.off('exit', kill);
      if (this.#child !== child) return;
      if (this.isUp ? /^Node\.js v\d/m.test(output) : ++this.#failedStarts >= FAILED_STARTS_MAX)
        throw new LoopError(`A process ${this.isUp ? 'crashed' : 'cannot start'}:\n${output}`);
      this.isUp = false;
      this.#launch();
    });
    void this.#awaitStart(child);
  }

  async #awaitStart(child: ChildProcess): Promise<void> {
    if (this.program.listens === false) await sleep(WORKER_START_MS);
    else
      while (this.#child === child && !(await acceptsConnections(this.node.port))) await sleep(50);
    if (this.#child === child) [this.isUp, this.#failedStarts] = [true, 0];
  }

  async start(): Promise<void> {
    this.#launch();
    while (!this.isUp) await sleep(20);
  }

  async kill(): Promise<void> {
    const child = this.#child;
    [this.#child, this.isUp] = [null, false];
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  async pause(ms: number): Promise<void> {
    this.#child?.kill('SIGSTOP');
    await sleep(ms);
    this.#child?.kill('SIGCONT');
  }
}

async function isReady({ program: { ready }, node }: Member): Promise<boolean> {
  const signal = AbortSignal.timeout(1000);
  if (typeof ready === 'string') return (await fetch(node.url + ready, { signal })).ok;
  return typeof ready !== 'function' || (await ready({ ...node, signal })) !== false;
}

interface Database {
  readonly address: NodeAddress;
  /** The server is shared, so ending the connections to this database stands in for a crash. */
  disconnect(): Promise<unknown>;
  close(): Promise<void>;
}

async function openDatabase(role: Role): Promise<Database> {
  const url = String(process.env['SERVICE']);
  const address = { id: 0, url, host: HOST, port: Number(new URL(url).port), ports: {} };
  const { Pool } = await import('pg');
  const admin = new Pool({ connectionString: url, max: 1, idleTimeoutMillis: 0 });
  const disconnect = (): Promise<unknown> =>
    admin.query(`select pg_terminate_backend(pid) from pg_stat_activity
      where datname = current_database() and pid <> pg_backend_pid()`);
  await admin.query('drop schema public cascade; create schema public');
  await role.setup?.(address);
  return { address, disconnect, close: () => admin.end() };
}

export interface Deployment {
  /** The members that serve clients. */
  readonly servers: readonly Member[];
  readonly members: readonly Member[];
  readonly roles: ClusterNode['roles'];
  readonly database: Database | undefined;
  readonly context: unknown;
  stop(): Promise<void>;
}

export async function deploy(definition: Definition): Promise<Deployment> {
  const [claim, directory] = [await claimPorts(PORTS_MAX), mkdtempSync(resolve('data-'))];
  const freePorts = [...claim.ports];
  const roles: Record<string, NodeAddress[]> = {};
  const members: Member[] = [];
  // As in linlab, the `nodes` of every role are the nodes that serve clients.
  const serving: NodeAddress[] = [];
  function add(program: Program): Member[] {
    const nodes = Array.from({ length: program.nodes ?? 1 }, (_, id): NodeAddress => {
      const [port, names] = [Number(freePorts[0]), definition.ports ?? ['port']];
      const ports = Object.fromEntries(names.map((name) => [name, Number(freePorts.shift())]));
      return { id, host: HOST, port, ports, url: `http://${HOST}:${port}` };
    });
    for (const node of nodes) {
      const dir = mkdtempSync(join(directory, 'node-'));
      members.push(new Member(program, { ...node, dir, nodes: serving, roles }));
    }
    if (program === definition) serving.push(...nodes);
    return members.slice(-nodes.length);
  }
  let database: Database | undefined;
  for (const [name, role] of Object.entries(definition.roles ?? {})) {
    if (role.database) roles[name] = [(database = await openDatabase(role)).address];
    else roles[name] = add(role).map(({ node }) => node);
  }
  const servers = add(definition);
  await Promise.all(members.map((member) => member.start()));
  for (const member of members)
    while (!(await isReady(member).catch(() => false))) await sleep(100);
  const targets = servers.map(({ node }) => ({ ...node, signal: new AbortController().signal }));
  const context = await definition.setup?.(targets);
  async function stop(): Promise<void> {
    await definition.teardown?.(context, targets);
    await Promise.all(members.map((member) => member.kill()));
    await Promise.all([database?.close(), claim.release()]);
    rmSync(directory, { recursive: true });
  }
  return { servers, members, roles, database, context, stop };
}
