// Validates the option values of a process system. Definitions are loaded without a type check.

import { inspect } from 'node:util';
import type { CustomFault, ProcessDefinition, Role } from './definition.ts';
import { PROCESS_FAULTS } from './definition.ts';
import type { FaultKind } from '../../lab/faults/fault.ts';
import { customKind } from '../../lab/faults/fault.ts';
import type { Rule } from '../../lab/run/check-options.ts';
import { FUNCTION } from '../../lab/run/check-options.ts';
import { assertKnownOptions } from 'linlab/porcupine/internal';
import { ALL_GUARANTEES } from '../../lab/scenario/guarantee.ts';
import { NO_MODEL } from '../../lab/run/operations.ts';
import { findGuaranteeProblem } from '../eventual/workload.ts';
import { readKindsOf } from '../../lab/run/operations.ts';
import { progressWritesFor } from '../shared/probes.ts';

const isFunction = (value: unknown): boolean => typeof value === 'function';
const isText = (value: unknown): boolean => typeof value === 'string' && value !== '';
const isCount = (value: unknown): boolean => Number.isInteger(value) && Number(value) > 0;
const isOneOf =
  (choices: readonly unknown[]) =>
  (value: unknown): boolean =>
    choices.includes(value);

/** Reports append a number to a role's name, and `c0` names a client. */
const isRoleName = (value: unknown): boolean =>
  typeof value === 'string' && /^[a-z][A-Za-z_]*$/.test(value) && value !== 'c';

const DURATION: Rule = [
  'a number of milliseconds',
  (value) => typeof value === 'number' && value >= 0,
];

const RULES: Partial<Record<keyof ProcessDefinition | keyof Role, Rule>> = {
  command: ['a shell command or a function', (value) => isText(value) || isFunction(value)],
  node: [
    "an object such as { entry: './server.js', args: ({ port }) => [port] }",
    (value) => isText(Object(value).entry) || Object(value).entry instanceof URL,
  ],
  perform: FUNCTION,
  nodes: ['a positive integer', isCount],
  spares: ['a non-negative integer', (value) => value === 0 || isCount(value)],
  nodesDownMax: ['a positive integer', isCount],
  toleratedFailures: ['a non-negative integer', (value) => value === 0 || isCount(value)],
  ports: [
    "a list of distinct names, such as ['client', 'peer']",
    (value) =>
      Array.isArray(value) &&
      value.length > 0 &&
      new Set(value.filter(isText)).size === value.length,
  ],
  network: ["'proxies' or 'namespaces'", isOneOf(['proxies', 'namespaces'])],
  cwd: ['a path', (value) => typeof value === 'string' || value instanceof URL],
  disposableFiles: [
    "a list of paths, such as ['logs', '/tmp/app-*.pid']",
    (value) => Array.isArray(value) && value.every(isText),
  ],
  ready: [
    'a URL path, a regular expression or a function',
    (value) => typeof value === 'string' || value instanceof RegExp || isFunction(value),
  ],
  readyWithinMs: DURATION,
  timeoutMs: ['a positive integer', isCount],
  guarantees: [
    `a list from ${ALL_GUARANTEES.join(', ')}`,
    (value) => Array.isArray(value) && value.length > 0 && value.every(isOneOf(ALL_GUARANTEES)),
  ],
  settleMs: ['a positive integer below 2^31', (value) => isCount(value) && Number(value) < 2 ** 31],
  retries: [
    'a non-negative integer, or one for each operation, such as { place: 2 }',
    (value) =>
      (value && typeof value === 'object' ? Object.values(value) : [value]).every(
        (count) => count === 0 || isCount(count),
      ),
  ],
  database: ["'postgres' or 'redis'", isOneOf(['postgres', 'redis'])],
  listens: ['true or false', isOneOf([true, false])],
  exitsOnPurpose: [
    "true, false or a list of faults, such as ['disk-full']",
    (value) =>
      typeof value === 'boolean' ||
      (Array.isArray(value) && value.every(isOneOf([...PROCESS_FAULTS, 'custom']))),
  ],
  version: ["a string such as 'etcd 3.4.23'", isText],
  describeMessage: FUNCTION,
  describeRecord: FUNCTION,
  leader: FUNCTION,
  failoverMs: DURATION,
  failover: FUNCTION,
  reset: FUNCTION,
  setup: FUNCTION,
  teardown: FUNCTION,
  connect: FUNCTION,
  close: FUNCTION,
  role: [`a name such as 'app'`, isRoleName],
  roles: [
    "an object such as { db: { command: '…' } }, whose keys are names without digits",
    (value) => typeof value === 'object' && value !== null && Object.keys(value).every(isRoleName),
  ],
  customFaults: [
    'an object such as { compact: { apply: ({ node }) => …, undo: … } }, whose keys have only letters, digits, `_` and `-`',
    (value) =>
      typeof value === 'object' &&
      value !== null &&
      !Array.isArray(value) &&
      Object.entries(value).every(([name, fault]) => {
        const {
          apply,
          undo = apply,
          isTolerated = false,
          mayOverlap = false,
        } = Object(fault) as Partial<CustomFault>;
        const hasCallbacks = !isFunction(fault) && isFunction(apply) && isFunction(undo);
        const hasFlags = typeof isTolerated === 'boolean' && typeof mayOverlap === 'boolean';
        return /^[\w-]+$/.test(name) && hasCallbacks && hasFlags;
      }),
  ],
  faults: [
    `a list of faults from ${PROCESS_FAULTS.join(', ')} (\`customFaults\` need no entry)`,
    (value) => Array.isArray(value) && value.every(isOneOf(PROCESS_FAULTS)),
  ],
};

function validate(owner: string, values: object, otherRequired: readonly string[]): void {
  const { node, command, database } = Object(values) as Role;
  const program = database === undefined || otherRequired.length > 0 ? 'command' : 'database';
  if (node !== undefined && command !== undefined)
    throw new TypeError(`${owner}: \`node\` replaces \`command\`. Remove one of them`);
  if (typeof node === 'object' && !(node instanceof URL))
    assertKnownOptions(`${owner}: node`, Object(node), ['entry', 'args', 'env', 'splitsChunks']);
  const required = [node === undefined ? program : 'node', ...otherRequired];
  for (const [option, [expected, isValid]] of Object.entries(RULES)) {
    const value: unknown = Reflect.get(Object(values), option);
    if ((value === undefined && !required.includes(option)) || isValid(value)) continue;
    throw new TypeError(`${owner}: \`${option}\` must be ${expected}, but is ${inspect(value)}`);
  }
}

function validateDatabase(owner: string, role: Role, { network }: ProcessDefinition): void {
  const other = Object.keys(role).find(
    (option) => !['database', 'setup', 'nodes', 'toleratedFailures', 'faults'].includes(option),
  );
  if (other !== undefined)
    throw new TypeError(
      `${owner}: a \`database\` takes only \`setup\`, \`nodes\`, \`toleratedFailures\` and \`faults\`. Remove \`${other}\``,
    );
  if (network === 'namespaces')
    throw new TypeError(
      `${owner}: a \`database\` needs \`network: 'proxies'\`. Start it with \`command\` instead`,
    );
}

function validateTolerance(
  owner: string,
  { toleratedFailures = 0, nodes = 1 }: Pick<Role, 'toleratedFailures' | 'nodes'>,
  { operations }: ProcessDefinition,
): void {
  if (toleratedFailures === 0) return;
  if (toleratedFailures >= nodes)
    throw new TypeError(
      `${owner}: \`toleratedFailures\` must be less than \`nodes\`, which is ${String(nodes)}`,
    );
  if (readKindsOf(operations).length + progressWritesFor(operations).length === 0)
    throw new TypeError(
      `${owner}: \`toleratedFailures\` needs a read-only operation or one that writes a fresh() value. Add one, or remove the option`,
    );
}

function validateSpares(definition: ProcessDefinition): void {
  const { name, nodes = 1, spares = 0, toleratedFailures = 0 } = definition;
  if (spares >= nodes)
    throw new TypeError(
      `${name}: \`spares\` is ${String(spares)}, but must be less than \`nodes\`, which is ${String(nodes)}. Count the spares in \`nodes\` too`,
    );
  if (toleratedFailures >= nodes - spares)
    throw new TypeError(
      `${name}: \`toleratedFailures\` is ${String(toleratedFailures)}, but must be less than \`nodes\` minus \`spares\`, which is ${String(nodes - spares)}`,
    );
}

/** Throws a TypeError for the first option that has an invalid value. */
export function validateOptions(definition: ProcessDefinition): void {
  const { name, role: mainRole = 'n', roles = {} } = definition;
  for (const [kind, fault] of Object.entries(definition.customFaults ?? {})) {
    if (typeof fault === 'object')
      assertKnownOptions(`${name}: customFaults.${kind}`, fault, [
        'apply',
        'undo',
        'isTolerated',
        'mayOverlap',
      ]);
  }
  validate(name, definition, ['perform']);
  const problem = findGuaranteeProblem(definition, definition.guarantees ?? []);
  if (problem !== null) throw new TypeError(`${name}: ${problem}`);
  validateTolerance(name, definition, definition);
  validateSpares(definition);
  const { kinds } = definition.operations;
  const unknownKind = Object.keys(definition.retries ?? {}).find((kind) => !kinds.includes(kind));
  if (unknownKind !== undefined)
    throw new TypeError(
      `${name}: \`retries\` names ${unknownKind}, but the operations are: ${kinds.join(', ')}`,
    );
  for (const { command } of [definition, ...Object.values(roles)]) {
    const placeholders =
      typeof command === 'string' ? command.matchAll(/\{(\w+)\.(?:port|host|url)\}/g) : [];
    for (const [text, role = ''] of placeholders) {
      if (definition.roles !== undefined && !Object.hasOwn(roles, role))
        throw new TypeError(
          `${name}: \`command\` contains ${text}, but \`roles\` has only: ${Object.keys(roles).join(', ')}`,
        );
    }
  }
  for (const [role, options] of Object.entries(roles)) {
    const owner = `${name}: roles.${role}`;
    validate(owner, options, []);
    validateTolerance(owner, options, definition);
    if (options.database === undefined)
      assertKnownOptions(owner, options, [
        'command',
        'node',
        'database',
        'ready',
        'nodes',
        'listens',
        'exitsOnPurpose',
        'toleratedFailures',
        'faults',
      ]);
    else validateDatabase(owner, options, definition);
    if (options.listens === false && typeof options.ready === 'string')
      throw new TypeError(
        `${owner}: \`ready\` is a URL path, but \`listens\` is false. Use a regular expression for the worker's output`,
      );
    if (role === mainRole)
      throw new TypeError(`${owner} has the same name as \`role\`. Rename one of them`);
  }
}

export const customKindsOf = (
  { customFaults = {} }: ProcessDefinition,
  isWanted: (fault: CustomFault) => boolean = () => true,
): FaultKind[] =>
  Object.entries(customFaults).flatMap(([name, fault]) =>
    isWanted(fault) ? customKind(name) : [],
  );

export const hasRules = ({ rules = {} }: ProcessDefinition): boolean =>
  Object.keys(rules).length > 0;

/** Names the checked property if the definition has no model. */
export const propertyField = (definition: ProcessDefinition): { property?: string } =>
  definition.model === NO_MODEL
    ? { property: hasRules(definition) ? 'its rules' : 'its invariants' }
    : {};
