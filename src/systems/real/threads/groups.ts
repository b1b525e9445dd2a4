// Reduces the stacks of a node to the few that a reader needs. Its patterns only order and mark the groups.

import { readFileSync, statSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import type { QuotedFrame, ThreadGroup } from '../../../lab/run/thread-dump.ts';
import type { Frame, Owner, Stack } from './stacks.ts';

const LIMITS = {
  groups: 20,
  lockGroups: 12,
  frames: 4,
  characters: 100,
  sourceBytes: 2 ** 22,
} as const;

/** The functions in which Go, Java and asyncio wait for a mutex. Go's state `semacquire` has other causes too. */
const LOCK_FUNCTION =
  /^sync\.\(\*(?:RW)?Mutex\)\.R?Lock$|Lock\.(?:acquire|lock|lockInterruptibly|tryLock|readLock|writeLock)$|^Condition\.__enter__$/;

/** The lock of a Python thread is written in C, so it has no frame. */
const PYTHON_LOCK = /^with [\w.]*(?:lock|mutex|\b_?mu)\w*:|(?:lock|mutex)\w*\.acquire\(/i;

/** Returns whether a thread waits for a mutex. `code` is the source line of its innermost frame. */
export const waitsForLock = ({ state, frames }: Stack, code = ''): boolean =>
  state === 'BLOCKED' ||
  frames.some(({ name, owner }) => owner === 'runtime' && LOCK_FUNCTION.test(name)) ||
  (frames[0]?.file.endsWith('.py') === true && PYTHON_LOCK.test(code));

/** The holder of a lock often waits in one of these ways. */
const BLOCKED = /semacquire|chan send|nil chan|no cases|\block[(:;]|acquire|^running/i;

/** A healthy server has threads in these waits too. */
const IDLE =
  /IO wait|accept|sleep|serve|\brun(?:_forever|_until_complete)?\b|\bselect\b|TIMED_WAITING/i;

/** A large server has dozens of background loops, which must not displace a waiting request. */
const HANDLER = /ServeHTTP|handleStream|rpc\.\(\*service\)|handle_one_request|doFilter/;

interface RankedGroup {
  readonly group: ThreadGroup;
  readonly rank: number;
}

function rankOf({ state = '', call = '', frames }: ThreadGroup, stack: readonly Frame[]): number {
  const wait = `${state} ${call} ${frames[0]?.code ?? ''}`;
  if (BLOCKED.test(wait)) return 0;
  if (stack.some(({ name }) => HANDLER.test(name))) return 1;
  return IDLE.test(wait) ? 3 : 2;
}

/** The sources of an installed program may be on another machine. */
function codeAt(file: string, line: number): Pick<QuotedFrame, 'code'> {
  try {
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > LIMITS.sourceBytes) return {};
    const code = readFileSync(file, 'utf8').split('\n')[line - 1]?.trim() ?? '';
    // A line is left out rather than cut, because only a whole secret can be masked.
    return code === '' || code.length > LIMITS.characters ? {} : { code };
  } catch {
    return {};
  }
}

function quote({ name, file, line }: Frame, cwd: string): QuotedFrame {
  const inside = isAbsolute(file) ? relative(cwd, file) : file;
  const path = inside.startsWith('..') ? file : inside;
  const place = line === 0 ? path : `${path}:${String(line)}`;
  return { name, place, ...codeAt(resolve(cwd, file), line) };
}

function groupsIn(stacks: readonly Stack[], owner: Owner, cwd: string): RankedGroup[] {
  const groups = new Map<string, RankedGroup>();
  for (const stack of stacks) {
    const { kind, state, frames } = stack;
    const own = frames.filter((frame) => frame.owner === owner).slice(0, LIMITS.frames);
    if (own[0] === undefined) continue;
    const callee = frames[frames.indexOf(own[0]) - 1]?.name ?? '';
    // The state of a goroutine says more than a function such as `runtime.chansend1`.
    const call = /^runtime\.|^a function$/.test(callee) ? '' : callee;
    const key = JSON.stringify([kind, state, call, own, waitsForLock(stack)]);
    const known = groups.get(key)?.group;
    const quoted = known?.frames ?? own.map((frame) => quote(frame, cwd));
    const code = own[0] === frames[0] ? quoted[0]?.code : '';
    const group: ThreadGroup = known ?? {
      kind,
      count: 0,
      ...(state && { state }),
      ...(call && { call }),
      ...(waitsForLock(stack, code) && { waitsForLock: true }),
      frames: quoted,
    };
    groups.set(key, { group: { ...group, count: group.count + 1 }, rank: rankOf(group, frames) });
  }
  return [...groups.values()];
}

/** Among equal ranks, small groups come first, because many threads usually wait for one. */
export function groupStacks(stacks: readonly Stack[], cwd: string): ThreadGroup[] {
  const own = groupsIn(stacks, 'user', cwd);
  const groups = (own.length > 0 ? own : groupsIn(stacks, 'library', cwd))
    .sort((left, right) => left.rank - right.rank || left.group.count - right.group.count)
    .map(({ group }) => group);
  const waiting = groups.filter((group) => group.waitsForLock).slice(0, LIMITS.lockGroups);
  return [...waiting, ...groups.filter((group) => !group.waitsForLock)].slice(0, LIMITS.groups);
}
