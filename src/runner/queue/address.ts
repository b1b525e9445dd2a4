// Parses the Redis URL passed to `--backend`. The URL may contain a password, so print or store
// only `redactedUrl`.

import { CliError } from '../errors.ts';
import { maskSecrets } from '../../lab/run/secrets.ts';

/** How long to retry a lost connection. This is long enough to outlast a failover. */
const RETRY_TIMEOUT_MS = 30_000;

export interface RedisAddress {
  /** The full URL, including any password. Use only for connecting. */
  readonly url: string;
  /** The URL with any password replaced by `***`. */
  readonly redactedUrl: string;
  readonly retryTimeoutMs: number;
}

const SCHEMES = ['redis:', 'rediss:'];

/**
 * Parses a Redis URL. Throws CliError if the URL is invalid; the message omits the input, which may
 * contain a password.
 */
export function parseRedisAddress(url: string): RedisAddress {
  const parsed = URL.canParse(url) ? new URL(url) : null;
  const isValid =
    parsed !== null &&
    SCHEMES.includes(parsed.protocol) &&
    parsed.hostname !== '' &&
    parsed.search === '' &&
    /^(\/\d*)?$/.test(parsed.pathname);
  if (isValid) {
    const redactedUrl = maskSecrets(parsed.href.replace(/\/$/, ''));
    return { url, redactedUrl, retryTimeoutMs: RETRY_TIMEOUT_MS };
  }
  const hint = 'redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE], or rediss:// for TLS';
  throw new CliError('arguments', `--backend must be a URL of the form ${hint}`, '--backend');
}
