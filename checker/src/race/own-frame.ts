/**
 * Recognizes the stack frames of `race` itself. This file must stay at the top of its directory, so
 * that its URL covers the sources as well as the bundle.
 */

import { pathToFileURL } from 'node:url';
import { createFrameMatcher, parseFrame } from './engine/platform.ts';

// With a compiler's cache or a source map, frames name another file than `import.meta.url`.
const [file = import.meta.url] = parseFrame(String(new Error().stack).split('\n')[1] ?? '') ?? [];

const MATCHERS = [import.meta.url, file.startsWith('file:') ? file : pathToFileURL(file)].flatMap(
  (base) => ['.', '../wire/'].map((path) => createFrameMatcher(new URL(path, base))),
);

export const isOwnFrame = (frame: string): boolean => MATCHERS.some((matches) => matches(frame));
