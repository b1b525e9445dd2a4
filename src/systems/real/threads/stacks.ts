// Reads the thread dumps of Go, Java, Python and Node.js, and tells the user's frames from the others.

import type { ThreadGroup } from '../../../lab/run/thread-dump.ts';
import { framesOf } from '../../shared/crash-origin.ts';

export type Owner = 'user' | 'library' | 'runtime';

export interface Frame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly owner: Owner;
}

export interface Stack extends Pick<ThreadGroup, 'kind' | 'state'> {
  /** The innermost frame comes first. */
  readonly frames: readonly Frame[];
}

/** Returns the text from each line that `head` matches to the next one. A server's log may be in between. */
const sectionsOf = (text: string, head: RegExp): string[] =>
  text.split(new RegExp(`^(?=${head.source})`, 'm')).filter((section) => head.test(section));

/** With `-trimpath`, only these directories distinguish the standard library from a module such as `store`. */
const GO_STANDARD =
  /^(?:archive|bufio|bytes|cmd|compress|container|context|crypto|database|encoding|fmt|hash|html|internal|io|iter|log|maps|math|mime|net|os|path|reflect|regexp|runtime|slices|sort|strconv|strings|sync|syscall|text|time|vendor)\//;

export function parseGo(text: string): Stack[] {
  const root = /^\t(.*)runtime\/proc\.go:\d/m.exec(text)?.[1] ?? '';
  // `go install` builds the user's own module in the cache of dependencies.
  const ownModule = /^main\..*\n\t(.*@v[^/]+\/)/m.exec(text)?.[1];
  const ownerOf = (file: string): Owner => {
    if (root === '' ? GO_STANDARD.test(file) : file.startsWith(root)) return 'runtime';
    if (file.startsWith('<') || file.startsWith('_cgo_')) return 'runtime';
    if (ownModule !== undefined && file.startsWith(ownModule)) return 'user';
    return /@v\d|\/vendor\//.test(file) ? 'library' : 'user';
  };
  return sectionsOf(text, /goroutine \d+ .*\[.*\]:$/m).map((section) => ({
    kind: 'goroutine',
    // The details after a comma, such as `2 minutes`, would split a group.
    state: /\[([^,\]]*)/.exec(section)?.[1] ?? '',
    frames: [...section.matchAll(/^(\S+)\([^()\n]*\)\n\t(.+?):(\d+)(?: .*)?$/gm)].map(
      ([, name = '', file = '', line]) => ({
        name: name.replace(/^[^(]*\//, ''),
        file,
        line: Number(line),
        owner: ownerOf(file),
      }),
    ),
  }));
}

const JAVA_RUNTIME = /^(?:javax?|jdk|sun|com\.sun|kotlinx?|scala|clojure)\./;

/** A frame does not name its JAR file, so this lists the libraries in which the threads of servers often wait. */
const JAVA_LIBRARY =
  /^(?:akka|ch\.qos|com\.(?:google|zaxxer)|io\.(?:grpc|netty|undertow|vertx)|org\.(?:apache\.(?:catalina|commons|coyote|logging|tomcat)|eclipse|springframework)|reactor)\./;

export const parseJava = (text: string): Stack[] =>
  sectionsOf(text, /".*" #\d+ /).map((section) => ({
    kind: 'thread',
    state: /Thread\.State: (\w+)/.exec(section)?.[1] ?? '',
    // The report of a deadlock repeats stacks after an empty line.
    frames: [
      ...(section.split('\n\n')[0] ?? '').matchAll(/^\tat (\S+)\((?:.*\/)?(.*?)(?::(\d+))?\)$/gm),
    ].map(([, name = '', file = '', line = 0]) => ({
      name: name.split('.').slice(-2).join('.'),
      file,
      line: Number(line),
      owner:
        JAVA_RUNTIME.test(name) || name.includes('$$Lambda')
          ? 'runtime'
          : JAVA_LIBRARY.test(name)
            ? 'library'
            : 'user',
    })),
  }));

function pythonOwnerOf(file: string): Owner {
  if (/\/(?:site|dist)-packages\//.test(file)) return 'library';
  return /^<frozen |\/lib(?:64)?\/(?:python|pypy)\d[^/]*\//.test(file) ? 'runtime' : 'user';
}

/** The output of `faulthandler` comes first, and counts only if the fuller one is missing. */
export const parsePython = (text: string): Stack[] =>
  sectionsOf(
    text.split('linlab: threads and tasks').at(-1) ?? '',
    /(?:Thread|Current thread|Task) .*\(most recent call first\):/,
  ).map((section) => ({
    kind: section.startsWith('Task') ? 'task' : 'thread',
    frames: [...section.matchAll(/^ {2}File "(.*)", line (\d+) in (.*)$/gm)].map(
      ([, file = '', line, name = '']) => ({
        name,
        file,
        line: Number(line),
        owner: pythonOwnerOf(file),
      }),
    ),
  }));

function nodeOwnerOf(file: string): Owner {
  // linlab's own hooks wrap some functions of Node.js.
  if (/^node:|\/src\/systems\/.*\.cjs$/.test(file)) return 'runtime';
  return file.includes('/node_modules/') ? 'library' : 'user';
}

export function parseNode(text: string): Stack[] {
  const stacks = sectionsOf(text, /(?:Main thread|Pending promise):/).map((section): Stack => ({
    ...(section.startsWith('Main')
      ? { kind: 'thread', state: 'running' }
      : { kind: 'promise', state: 'pending' }),
    frames: framesOf(section).map(({ name = 'a function', file, line }) => ({
      name: name.replace(/^async /, '').replace(/.*<anonymous>/, 'a function'),
      file: file.replace(/^(?:async )?(?:file:\/\/)?/, ''),
      line,
      owner: nodeOwnerOf(file.replace(/^async /, '')),
    })),
  }));
  // Each caller of a waiting function has a promise too, whose stack adds nothing.
  const placesOf = ({ frames }: Stack): string[] =>
    frames.flatMap(({ file, line, owner }) => (owner === 'user' ? `${file}:${String(line)}` : []));
  const callers = new Set(
    stacks.flatMap((stack) => {
      const [first, ...outer] = placesOf(stack);
      return outer.filter((place) => place !== first);
    }),
  );
  return stacks.filter(
    (stack) => stack.kind === 'thread' || !callers.has(placesOf(stack)[0] ?? ''),
  );
}
