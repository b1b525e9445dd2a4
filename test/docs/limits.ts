// Replaces the limits of documented searches with small ones, which keep the tests of the manual short.

/** Only the length of a search may differ between the manual and its test. */
const LIMITS = /^(?:(?:^| )--(?:budget|cases|time|times|trials|until) \S+)+$/;

/** Applies a marker such as `test: --until plan => --cases 12; --time 5m => --cases 3` to a code block. */
export function withSmallLimits(block: string, marker: string): string {
  if (!marker.startsWith('test: ')) return block;
  let text = block;
  for (const rule of marker.slice('test: '.length).split('; ')) {
    const [shown = '', small = ''] = rule.split(' => ');
    if (!LIMITS.test(shown) || !LIMITS.test(small))
      throw new Error(`"${rule}" must replace limits, such as --cases, with limits.`);
    const parts = text.split(new RegExp(`${shown}(?=\\s|$)`));
    if (parts.length === 1) throw new Error(`"${shown}" does not occur in:\n${block}`);
    text = parts.join(small);
  }
  return text;
}
