// Copies the types of the releases before 0.6.0 to widened-VERSION/, where the type check reads them.
// Some of their unions grew until 0.6.0, and one wider union fails the assertion of every type that
// contains it. The copies take those unions from the frozen 0.6.0, so they cannot grow any further.

import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const frozen = (entry) =>
  `import(${JSON.stringify(join(import.meta.dirname, '0.6.0/declarations', `${entry}.js`))})`;
const LAB = frozen('linlab');
const FORMATS = frozen('porcupine-ts-formats');

// Each edit is a pattern and its replacement.
const alias = (name, type) => [new RegExp(`^type ${name} =[^;]*`, 'm'), `type ${name} = ${type}`];
const list = (name) => [
  new RegExp(`const ${name}:[^;]*`),
  `const ${name}: typeof ${FORMATS}.${name}`,
];
const faults = (kinds) => [
  /^interface Faults /m,
  `type LaterFaults = { [Kind in '${kinds.join("' | '")}']: Omit<Extract<${LAB}.Fault, { kind: Kind }>, 'kind'> };
$&extends LaterFaults `,
];

const FAULTS_OF_0_6 = ['custom', 'diverge'];
const FAULTS_OF_0_4 = [
  'change-settings',
  'client-link',
  'idle',
  'io-error',
  'move',
  'power-loss',
  'restart',
  'silent-crash',
  'slow-reader',
];

const FORMAT = alias('Format', `${LAB}.Format`);
const GUARANTEE = [
  alias('Guarantee', `${LAB}.Guarantee`),
  [/guarantee: z\.ZodEnum<[^>]*>/g, 'guarantee: z.ZodEnum<{ [Name in Guarantee]: Name }>'],
];
const BEFORE_0_4 = [faults([...FAULTS_OF_0_4, ...FAULTS_OF_0_6]), ...GUARANTEE];
const BEFORE_0_6 = [faults(FAULTS_OF_0_6), [/^type ProcessFault =/m, "$& 'damage' |"]];

/** The edits by release and declaration file. */
const KNOWN_BREAKS = {
  '0.1.0': {
    linlab: [
      [/^type Fault =/m, `$& ${LAB}.Fault;\nexport type OldFault =`],
      alias('InvariantId', `Extract<${LAB}.RunFailure, { kind: 'invariant' }>['id']`),
      FORMAT,
      ...GUARANTEE,
    ],
    'linlab-client': [FORMAT],
    'porcupine-ts-formats': [
      list('FORMATS'),
      list('MODEL_NAMES'),
      [
        /^interface Shapes /m,
        `type Shapes = OldShapes & Omit<${FORMATS}.Shapes, keyof OldShapes>;\ninterface OldShapes `,
      ],
    ],
  },
  '0.2.0': { linlab: BEFORE_0_4, 'shared/marks': [FORMAT] },
  '0.3.0': {
    linlab: BEFORE_0_4,
    'shared/coverage-points': [FORMAT],
    'shared/types': [alias('IsolationLevel', `${frozen('porcupine-ts')}.IsolationLevel`)],
  },
  '0.4.0': { linlab: BEFORE_0_6 },
  '0.5.0': { linlab: BEFORE_0_6 },
};

for (const [release, files] of Object.entries(KNOWN_BREAKS)) {
  const copy = join(import.meta.dirname, `widened-${release}`);
  rmSync(copy, { recursive: true, force: true });
  for (const folder of ['declarations', 'exports']) {
    cpSync(join(import.meta.dirname, release, folder), join(copy, folder), { recursive: true });
  }
  for (const [name, edits] of Object.entries(files)) {
    const file = join(copy, 'declarations', `${name}.d.ts`);
    const widen = (text, [pattern, replacement]) => text.replace(pattern, replacement);
    writeFileSync(file, edits.reduce(widen, readFileSync(file, 'utf8')));
  }
}
