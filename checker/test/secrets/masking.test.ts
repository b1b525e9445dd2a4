import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { race, RaceError } from '../../src/race/index.ts';
import { maskSecrets } from '../../src/secrets/mask.ts';
import {
  restoreSecrets,
  withNumberedPlaceholders,
  withPlaceholders,
} from '../../src/secrets/placeholders.ts';

const TOKEN = 'madeup-7Hq2LxV9tR4kZ8mW';
const AWKWARD = `it's "a/b" \\9Zq`;

beforeEach(() => {
  vi.stubEnv('STORE_TOKEN', TOKEN);
  vi.stubEnv('DB_PASSWORD', AWKWARD);
});
afterEach(() => void vi.unstubAllEnvs());

describe('maskSecrets', () => {
  it.each([
    [`GET /k?x=${TOKEN}&y=1`, 'GET /k?x=***&y=1'],
    [`${TOKEN.slice(0, 8)}…`, '***…'],
    [encodeURIComponent(AWKWARD), '***'],
    [JSON.stringify(JSON.stringify(AWKWARD)), '"\\"***\\""'],
    [`'${AWKWARD.replaceAll("'", "''")}'`, "'***'"],
    [Buffer.from(TOKEN).toString('hex'), '***'],
    ['--db postgres://app:pw@db/x', '--db postgres://app:***@db/x'],
    ['authorization: Bearer eyJhb3.Gc9', 'authorization: Bearer ***'],
    ['{"apiKey":"k9Xw2mPq"}', '{"apiKey":"***"}'],
    ['set-cookie: sid=a81f', 'set-cookie: ***'],
    ["r.cookie('sid', 'k9Xw2mPq')", "r.cookie('sid', '***')"],
    ["{ DB_PASS: 'k9Xw&2m!x', PORT: 'p8080x' }", "{ DB_PASS: '***', PORT: 'p8080x' }"],
    ['GITHUB_PAT=k9Xw2mPq', 'GITHUB_PAT=***'],
    ['{"stripeKey":"sk_k9Xw2mPqj4Yv7nRs"}', '{"stripeKey":"***"}'],
    ["HOOK_URL: 'https://h/T01/k9Xw2mPqj4Yv7nRs'", "HOOK_URL: 'https://h/T01/***'"],
  ])('turns %s into %s', (text, masked) => {
    expect(maskSecrets(text)).toBe(masked);
  });

  it.each(['', 'a', 'ab'])('finds a secret in Base64 after the prefix %j', (prefix) => {
    expect(maskSecrets(btoa(prefix + TOKEN))).toMatch(/^.{0,3}\*{3}.{0,3}$/);
  });

  it.each([
    'put(key, 1) with token=17',
    'http://127.0.0.1:8080/a@b',
    'SORT_KEY is created_at',
    '--no-token needs a loopback address',
    '{"key":"k9Xw2mPqj4Yv7nRs","lockToken":"client-17"}',
    '{ DB_PASS: env.DB_PASS }',
    '***STORE_TOKEN:json2***',
  ])('keeps %s', (text) => {
    vi.stubEnv('SORT_KEY', 'created_at');
    vi.stubEnv('API_TOKEN', '1');
    expect(maskSecrets(text)).toBe(text);
  });

  it("masks the token in a variable's URL, but not a commit", () => {
    const commit = '3f9a1c07be52d4486a0f3f9a1c07be52d4486a0f';
    vi.stubEnv('SLACK_WEBHOOK_URL', 'https://localhost/services/T01/B02/k9Xw2mPqj4Yv7nRs');
    vi.stubEnv('BUILD_URL', `https://localhost/commit/${commit}`);
    expect(maskSecrets(`POST /B02/k9Xw2mPqj4Yv7nRs at ${commit}`)).toBe(
      `POST /B02/*** at ${commit}`,
    );
    expect(restoreSecrets(withPlaceholders('k9Xw2mPqj4Yv7nRs'))).toBe('k9Xw2mPqj4Yv7nRs');
  });

  it('masks a password that is an ordinary word only where it is a credential', () => {
    vi.stubEnv('DATABASE_URL', 'postgres://test:test@localhost/test');
    expect(maskSecrets("test@example.com, password 'test', redis://a:test@b")).toBe(
      "test@example.com, password '***', redis://a:***@b",
    );
  });
});

describe('placeholders', () => {
  it('restore every form of a secret', () => {
    const input = [TOKEN, { [TOKEN]: encodeURIComponent(AWKWARD) }, `Basic ${btoa(`u:${TOKEN}`)}`];
    const saved = withPlaceholders(input);
    expect(saved).toEqual([
      '***STORE_TOKEN***',
      { '***STORE_TOKEN***': '***DB_PASSWORD:url***' },
      `Basic ${btoa('u:***STORE_TOKEN***')}`,
    ]);
    expect(restoreSecrets(saved)).toEqual(input);
  });

  it('cannot read a variable that is no secret', () => {
    expect(restoreSecrets('***PATH***')).toBe('***PATH***');
  });

  it('keep equal results equal, and different ones different', () => {
    const results = ['k9Xw2mPq', 'j4Yv7nRs', 'k9Xw2mPq'].map((apiKey) => ({ apiKey }));
    expect(withNumberedPlaceholders(results, []).map(({ apiKey }) => apiKey)).toEqual([
      '***1***',
      '***2***',
      '***1***',
    ]);
  });

  it('keep the start of a value that was appended to', () => {
    vi.stubEnv('PIN_SECRET', 'ab-123');
    expect(withPlaceholders(['ab-123', 'ab-123x'])).toEqual([
      '***PIN_SECRET***',
      '***PIN_SECRET***x',
    ]);
  });
});

describe('race', () => {
  it('saves a failure without its secret, and replays it only with the secret', async () => {
    const keep = mkdtempSync(join(tmpdir(), 'race-secrets-'));
    onTestFinished(() => rmSync(keep, { recursive: true }));
    const search = (runs: number): Promise<unknown> =>
      race({
        name: 'pay',
        keep,
        runs,
        object: (slow) => {
          let count = 0;
          const api = slow({ read: async (_url: string) => count });
          return {
            async pay(token: string) {
              if (token !== TOKEN) return 'denied';
              count = (await api.read(`/charges?api_key=${token}`)) + 1;
              return `${count} by ${token}`;
            },
          };
        },
        calls: { pay: [fc.constant(TOKEN)] },
      }).catch((error: unknown) => error);
    const error = await search(50);
    expect(error).toBeInstanceOf(RaceError);
    const saved = readFileSync(join(keep, readdirSync(keep)[0] ?? ''), 'utf8');
    expect(saved).toContain('***STORE_TOKEN***');
    expect(saved + inspect(error, { showHidden: true, depth: 9 })).not.toMatch(/madeup|kZ8mW/);
    expect(await search(0)).toBeInstanceOf(RaceError);
    vi.stubEnv('STORE_TOKEN', undefined);
    expect(String(await search(0))).toContain('Set STORE_TOKEN');
  });

  it('masks an error of the test, with its cause', async () => {
    const object = (): { get(): Promise<void> } => {
      throw new Error(`refused ${TOKEN}`, { cause: new Error(`sent ${TOKEN}`) });
    };
    const error = await race({ object, calls: { get: [] } }).catch((each: unknown) => each);
    expect(inspect(error)).toContain('sent ***');
    expect(inspect(error)).not.toContain(TOKEN);
  });
});
