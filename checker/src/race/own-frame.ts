/**
 * Recognizes the stack frames of `race` itself. This file must stay at the top of its directory, so
 * that its URL covers the sources as well as the bundle.
 */

import { createFrameMatcher } from './engine/platform.ts';

const MATCHERS = ['.', '../wire/'].map((path) =>
  createFrameMatcher(new URL(path, import.meta.url)),
);

export const isOwnFrame = (frame: string): boolean => MATCHERS.some((matches) => matches(frame));
