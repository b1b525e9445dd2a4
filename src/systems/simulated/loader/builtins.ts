// Decides which of Node's modules and functions a simulated program may use. Whatever is not listed
// here is refused when it is called, including what a later version of Node.js adds.

import { createRequire } from 'node:module';
import { tryOr } from '../fs/disk.ts';
import { refuseClient } from '../net/network.ts';
import { patch } from '../runtime/patch.ts';
import type { SimulatedProcess } from '../process.ts';
import { currentProcess, refuse } from '../process.ts';
import { watchObject } from '../runtime/watched-objects.ts';
import { outside, runAs } from '../world.ts';

const requireBuiltin = createRequire(import.meta.url);

/** Modules that only compute, or whose I/O other parts of the simulator replace. */
const WHOLE_MODULES = new Set(
  `assert assert/strict async_hooks buffer constants dgram diagnostics_channel dns dns/promises events fs
  fs/promises http net path path/posix path/win32 punycode querystring readline readline/promises stream
  stream/consumers stream/promises stream/web string_decoder sys timers timers/promises url util util/types
  _http_agent _http_client _http_common _http_incoming _http_outgoing _http_server _stream_duplex
  _stream_passthrough _stream_readable _stream_transform _stream_writable`.split(/\s+/),
);

/** A later addition could read the real clock or draw real random numbers. */
const CRYPTO_FUNCTIONS =
  `Certificate Cipher Cipheriv Decipher Decipheriv DiffieHellman DiffieHellmanGroup ECDH
  Hash Hmac KeyObject Sign Verify X509Certificate argon2 checkPrime createCipher createCipheriv createDecipher
  createDecipheriv createDiffieHellman createDiffieHellmanGroup createECDH createHash createHmac createMac
  createPrivateKey createPublicKey createSecretKey createSign createVerify decapsulate diffieHellman
  encapsulate generateKey generateKeyPair generatePrime getCipherInfo getCiphers getCurves getDiffieHellman
  getFips getHashes getMacs getRandomValues hash hkdf parsePKCS12 pbkdf2 privateDecrypt privateEncrypt
  publicDecrypt publicEncrypt randomBytes randomFill randomInt randomUUID randomUUIDv7 scrypt secureHeapUsed
  sign timingSafeEqual verify`.split(/\s+/);

/** The functions that work in each other module, and the feature that the rest belong to. */
const PARTIAL_MODULES: Readonly<Record<string, readonly [works: RegExp, feature?: string]>> = {
  child_process: [/^ChildProcess$/, 'a child process'],
  cluster: [/^(?:Worker|setup\w+)$/, 'a child process'],
  crypto: [new RegExp(`^(?:${CRYPTO_FUNCTIONS.join('|')})(?:Sync)?$`)],
  http2: [/Settings$|^Http2Server|^(?:connect|createServer)$/],
  https: [/^Agent$/, 'HTTPS'],
  inspector: [/^url$/],
  os: [
    /^(?:arch|availableParallelism|cpus|endianness|freemem|getPriority|homedir|hostname|loadavg|machine|networkInterfaces|platform|release|tmpdir|totalmem|type|uptime|userInfo|version)$/,
  ],
  perf_hooks: [
    /^Performance|^(?:createHistogram|eventLoopUtilization|monitorEventLoopDelay|timerify)$/,
  ],
  tls: [
    /^get|SecureContext$|^(?:TLSSocket|Server|checkServerIdentity|convertALPNProtocols)$/,
    'TLS',
  ],
  tty: [/^isatty$|Stream$/],
  v8: [/erializer?$|Statistics$|^(?:cachedDataVersionTag|isStringOneByteRepresentation)$/],
  vm: [/(?:Script|Context)$|^compileFunction$/],
  worker_threads: [/^(?:Message|mark|isMarked|receiveMessageOnPort$)/],
  zlib: [/^(?:create)?(?:crc32|deflate|inflate|gzip|gunzip|unzip|brotli|zstd)/i],
};

export function refuseUnlistedFunctions(): void {
  for (const [name, [works, feature]] of Object.entries(PARTIAL_MODULES)) {
    const exports = requireBuiltin(`node:${name}`) as object;
    for (const member of Object.keys(exports).filter((key) => !works.test(key))) {
      const what = feature === undefined ? `${name}.${member}` : `${feature} (${member})`;
      const isClient = ['connect', 'request', 'get'].includes(member);
      patch(exports, {
        [member]: (caller, ...args: unknown[]) =>
          isClient ? refuseClient(what, caller, args) : refuse(what),
      });
    }
  }
  patch(globalThis, { BroadcastChannel: () => refuse('a BroadcastChannel') });
}

/** Libraries read these members to find out what they have loaded. */
const PROBED = /^(?:then|__esModule|active|module\.exports)$/;

/** Returns exports that can be imported, but whose every function is refused. */
export function refusingExports(describe: (member: string) => string, hint = ''): object {
  const get = (target: object, member: string | symbol): unknown =>
    typeof member === 'symbol' || member in target || PROBED.test(member)
      ? Reflect.get(target, member)
      : function refused(): never {
          return refuse(describe(member), currentProcess(), hint);
        };
  // A compiled `import` copies the own members of the exports, and keeps their prototype.
  return Object.create(new Proxy({}, { get })) as object;
}

/** Returns a copy whose functions stay simulated, even in a callback that has escaped from `owner`. */
function bindTo(owner: SimulatedProcess, exports: object): object {
  const apply = (call: () => unknown, self: unknown, args: unknown[]): unknown => {
    if (currentProcess() !== null) return Reflect.apply(call, self, args);
    owner.world.refusal ??= new Error(
      `${owner.machine.name} uses an asynchronous API that linlab cannot simulate`,
    );
    return tryOr(undefined, () => runAs(owner, () => Reflect.apply(call, self, args)));
  };
  return Object.fromEntries(
    Object.entries(exports).map(([name, value]) => [
      name,
      typeof value === 'function' && /^[a-z]/.test(name) ? new Proxy(value, { apply }) : value,
    ]),
  );
}

/** Returns the exports of a module that does not depend on the program's settings. */
export function sharedBuiltin(owner: SimulatedProcess, name: string): object {
  if (!WHOLE_MODULES.has(name) && !(name in PARTIAL_MODULES)) {
    const refused = refusingExports((member) => `${member} of node:${name}`);
    // The exports of this module are a function.
    return name === 'test' ? Object.setPrototypeOf(() => refuse('node:test'), refused) : refused;
  }
  const exports = outside(() => requireBuiltin(`node:${name}`) as object);
  outside(() => watchObject(name, () => exports));
  return name === 'fs' || name === 'fs/promises' ? bindTo(owner, exports) : exports;
}
