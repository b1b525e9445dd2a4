// Detects the programs and kernel features that some tests need in addition to Node.

import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { runFolder } from '../setup/own-program.ts';

const CHROMIUM_NAMES = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'];

/** Returns `LINLAB_CHROMIUM` if it is set, and otherwise the first Chromium on `PATH`. */
export function findChromium(): string | undefined {
  const configured = process.env['LINLAB_CHROMIUM'] ?? '';
  if (configured !== '') return existsSync(configured) ? configured : undefined;
  const directories = (process.env['PATH'] ?? '').split(delimiter);
  return CHROMIUM_NAMES.flatMap((name) =>
    directories.map((directory) => join(directory, name)),
  ).find((path) => existsSync(path));
}

function succeeds(program: string, ...argv: string[]): () => boolean {
  return () => spawnSync(program, argv, { stdio: 'ignore' }).status === 0;
}

const isSet = (variable: string) => (): boolean => (process.env[variable] ?? '') !== '';

/** Each prerequisite has a description for the summary and a function that detects it. */
const PREREQUISITES = {
  bash: ['bash', succeeds('bash', '-c', ':')],
  bun: ['Bun', succeeds('bun', '--version')],
  busybox: ['BusyBox and ps', succeeds('busybox', 'which', 'ps')],
  chromium: ['Chromium on PATH or in LINLAB_CHROMIUM', () => findChromium() !== undefined],
  etcd: ['etcd', succeeds('etcd', '--version')],
  faketime: ['faketime', succeeds('faketime', '-f', '+1', 'true')],
  fuse: ['a writable /dev/fuse', succeeds('unshare', '-Urm', 'test', '-w', '/dev/fuse')],
  git: ['git', succeeds('git', '--version')],
  go: ['Go', succeeds('go', 'version')],
  jdk: ['a Java Development Kit', succeeds('javac', '-version')],
  mariadb: ['MariaDB', succeeds('mariadb', '--version')],
  mongodb: ['MongoDB (mongod)', succeeds('mongod', '--version')],
  namespaces: ['user namespaces (unshare)', succeeds('unshare', '-Urmn', 'true')],
  'newest-node': ['a recent Node binary in LINLAB_NEWEST_NODE', isSet('LINLAB_NEWEST_NODE')],
  nftables: ['nftables', succeeds('unshare', '-Urn', '/usr/sbin/nft', 'list ruleset')],
  pgbouncer: ['PgBouncer', succeeds('/usr/sbin/pgbouncer', '--version')],
  'pid-namespaces': ['PID namespaces', succeeds('unshare', '-Urpf', '--mount-proc', 'true')],
  porcupine: ['a Porcupine command in PORCUPINE', isSet('PORCUPINE')],
  postgres: ['PostgreSQL', succeeds('psql', '--version')],
  proc: ['the /proc file system', () => existsSync('/proc/self/stat')],
  python: ['python3', succeeds('python3', '--version')],
  redis: ['redis-server', succeeds('redis-server', '--version')],
  shell: ['a POSIX shell', succeeds('/bin/sh', '-c', ':')],
  systemd: ['systemd-analyze', succeeds('systemd-analyze', '--version')],
  'util-linux': ['util-linux (script, setsid, taskset)', succeeds('script', '--version')],
  wine: ['Wine, and node.exe in LINLAB_WINDOWS_NODE', isSet('LINLAB_WINDOWS_NODE')],
  zookeeper: ["Debian's ZooKeeper", () => existsSync('/usr/share/java/zookeeper.jar')],
} as const;

export type Prerequisite = keyof typeof PREREQUISITES;

const logFile = (): string => join(runFolder(), 'missing-prerequisites');

/**
 * Returns true if the machine lacks one of the prerequisites, for use with `skipIf`.
 * The summary of the test run names each missing prerequisite.
 */
export function missing(...names: Prerequisite[]): boolean {
  const absent = names.map((name) => PREREQUISITES[name]).filter(([, isPresent]) => !isPresent());
  for (const [description] of absent) appendFileSync(logFile(), `${description}\n`);
  return absent.length > 0;
}

/** Describes the prerequisites that any test process of this run found missing. */
export function missingInThisRun(): string[] {
  if (!existsSync(logFile())) return [];
  return [...new Set(readFileSync(logFile(), 'utf8').trimEnd().split('\n'))].toSorted();
}
