import { randomInt } from 'node:crypto';

/** Returns a random word that no rule about digits recognizes. */
export const randomLetters = (): string =>
  String.fromCharCode(...Array.from({ length: 8 }, () => randomInt(97, 123)));
