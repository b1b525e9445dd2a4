/** Tells the oracle which damage a test accepts, and records which of it has occurred. */

import type { Run } from '../engine/run.ts';
import type { Acceptance, Damage } from '../oracle/damage.ts';
import { looksRejected } from '../search/coverage.ts';
import type { AcceptedEntry } from './accepted.ts';
import type { Calls, Harm, Signature } from './signature.ts';
import { accepts, callsOf, interruptedMethods, keyOf } from './signature.ts';
import { maskSecrets } from '../../secrets/mask.ts';

export class AcceptedDamage {
  readonly entries: AcceptedEntry[];
  readonly recognized = new Map<string, Signature>();

  constructor(entries: readonly AcceptedEntry[]) {
    this.entries = [...entries];
  }

  add({ harm, damage, methods, trigger, run }: Signature & { readonly run: Run }): void {
    const interrupted = interruptedMethods(run);
    const entry = {
      harm,
      damage: damage.map(maskSecrets),
      methods,
      trigger,
      interrupted,
      shown: null,
      replay: null,
      namesOf: (name: string) => [name],
    };
    this.entries.push(entry);
    this.recognized.set(keyOf(entry), entry);
  }

  in(run: Run): Acceptance {
    let calls: Calls | undefined;
    const acceptedNames = (harm: Harm, name: string): string[] =>
      this.entries.flatMap((entry) => {
        const found = { ...(calls ??= callsOf(run)), harm };
        // A committed file has masked names, unless its machine did not know the secret.
        return entry
          .namesOf(name, run)
          .flatMap((each) => [...new Set([each, maskSecrets(each)])])
          .filter((each) => accepts(entry, found, each));
      });
    const has: Acceptance['has'] = (harm, name) => acceptedNames(harm, name).length > 0;
    return {
      isEmpty: this.entries.length === 0,
      has,
      subtract: ({ harm, damage }) => {
        for (const name of damage.flatMap((each) => acceptedNames(harm, each))) {
          const signature = { ...callsOf(run), harm, damage: [name] };
          this.recognized.set(`${keyOf(signature)} ${signature.exposed?.join()}`, signature);
        }
        return [...new Set(damage)].filter((name) => !has(harm, name));
      },
    };
  }

  /**
   * Lets an entry that names no damage cover that of its replay. Returns false
   * if the code now does a harm that the entry did not stand for.
   */
  addShown(index: number, { harm, damage }: Damage, { history }: Run): boolean {
    const entry = this.entries[index];
    if (!entry?.shown) return false;
    const isSameHarm =
      harm === entry.harm ||
      (entry.harm === 'invariant' && harm === 'data') ||
      (entry.harm === 'rejection' && harm === 'result' && history.some(looksRejected));
    const isNew = !entry.shown.some(
      (each) => each.harm === harm && each.damage.join() === damage.join(),
    );
    if (!isSameHarm || !isNew) return false;
    this.entries[index] = { ...entry, shown: [...entry.shown, { harm, damage }] };
    return true;
  }
}
