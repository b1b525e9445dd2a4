/** Abbreviates the generated IDs and tokens in a report, which would otherwise fill its lines. */

const LONG_WORD = /…?[\w-]{24,}…?/g;
/** A name such as `orders_2024_customer_fkey` rarely alternates between letters, capitals and digits. */
const ALTERNATION = /\d[a-zA-Z]|[a-zA-Z]\d|[a-z][A-Z](?![a-z]{2})/g;
const ALTERNATIONS_MIN = 4;
const END_LENGTH = 4;

/** Returns a function that never gives two different tokens the same abbreviation. */
export function createAbbreviator(): (text: string) => string {
  const tokens = new Map<string, string>();
  return (text) =>
    text.replaceAll(LONG_WORD, (word) => {
      if ((word.match(ALTERNATION)?.length ?? 0) < ALTERNATIONS_MIN) return word;
      // A token that has already lost one end keeps only the other.
      const head = word.startsWith('…') ? '' : word.slice(0, END_LENGTH);
      const short = `${head}…${word.endsWith('…') ? '' : word.slice(-END_LENGTH)}`;
      if (!tokens.has(short)) tokens.set(short, word);
      return tokens.get(short) === word ? short : word;
    });
}
