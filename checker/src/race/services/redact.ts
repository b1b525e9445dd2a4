/** Removes passwords from the text of reports. */

import type { ServiceSettings } from './options.ts';
import { credentialsOf } from '../../wire/protocol.ts';

const URL_PASSWORD = '(?<=://[^\\s/:@]{0,64}:)(?:[^\\s/@]+(?=@)|[^\\s/@\\d][^\\s/@]*(?=…))';

const ORDINARY_WORD = /^[a-z]{1,9}$/;
const CREDENTIAL_CONTEXT = '(?:[Pp]ass(?:word)?|PASSWORD|AUTH|identified by|IDENTIFIED BY)\\W{1,4}';

const escapePattern = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');

const escapeJson = (text: string): string => JSON.stringify(text).slice(1, -1);

/** Returns a function that removes the services' passwords, and the password of any URL, from text. */
export function createRedactor(services: readonly ServiceSettings[]): (text: string) => string {
  const passwords = services.flatMap((service) => {
    if (service.kind !== 'server') return [];
    const { password } = credentialsOf(service.url);
    // A password may be quoted for SQL, for JSON, or for JSON inside JSON.
    return [password, service.url.password, process.env['PGPASSWORD'] ?? '']
      .flatMap((text) => [text, text.replaceAll("'", "''"), text.replaceAll(/['"\\]/g, '\\$&')])
      .flatMap((text) => [escapeJson(escapeJson(text)), escapeJson(text), text]);
  });
  const patterns = passwords
    .filter((password) => password !== '')
    .map((password) => {
      const word = `${escapePattern(password)}(?!\\w)`;
      // Hiding every occurrence of an ordinary word, such as "test", would reveal that it is the password.
      if (ORDINARY_WORD.test(password)) return `(?<=${CREDENTIAL_CONTEXT})${word}`;
      return password.length < 10 ? `(?<!\\w)${word}` : escapePattern(password);
    });
  // A long value may have been cut off in the middle of a password.
  const prefixes = passwords
    .filter((password) => !ORDINARY_WORD.test(password))
    .flatMap((password) =>
      Array.from(
        { length: password.length - 2 },
        (_, cut) => `${escapePattern(password.slice(0, -cut - 1))}(?=…)`,
      ),
    );
  const pattern = new RegExp([...new Set([...patterns, ...prefixes, URL_PASSWORD])].join('|'), 'g');
  return (text) => text.replaceAll(pattern, '***');
}
