// Wraps a file layer to inject a fault at the nth operation. An `error` fails only that operation.
// A `kill` also fails all later ones, as if the process had died.

import type { FileLayer, OpenFile } from '../../../src/kvpaxos/runtime/files/layer.ts';
import { withSyncedWrites } from '../../../src/kvpaxos/runtime/files/layer.ts';

/** The fault to inject. `at` counts only modifying operations, starting from 1. */
export type Fault =
  | { readonly kind: 'kill'; readonly at: number }
  | { readonly kind: 'error'; readonly at: number; readonly code: string };

export interface FaultyLayer extends FileLayer {
  /** The names of all modifying operations attempted so far. */
  readonly operations: readonly string[];
  /** Makes every later modifying operation fail. */
  readonly kill: () => void;
}

class Killed extends Error {
  override readonly name = 'Killed';
}

export function withFaultInjection(layer: FileLayer, fault: Fault | null = null): FaultyLayer {
  const operations: string[] = [];
  let isDead = false;
  const step = (name: string): void => {
    if (isDead) throw new Killed(name);
    const at = operations.push(name);
    if (fault?.at !== at) return;
    if (fault.kind === 'error') {
      throw Object.assign(new Error(`${fault.code}: ${name}`), { code: fault.code });
    }
    isDead = true;
    throw new Killed(name);
  };
  const file = (inner: OpenFile): OpenFile => ({
    async write(bytes, position) {
      step('write');
      await inner.write(bytes, position);
    },
    async datasync() {
      step('datasync');
      await inner.datasync();
    },
    close: () => inner.close(),
  });
  return {
    operations,
    kill: () => {
      isDead = true;
    },
    list: (directory) => layer.list(directory),
    read: (path) => layer.read(path),
    async makeDirectory(directory) {
      step('makeDirectory');
      await layer.makeDirectory(directory);
    },
    async syncDirectory(directory) {
      step('syncDirectory');
      await layer.syncDirectory(directory);
    },
    async create(path) {
      step('create');
      return file(await layer.create(path));
    },
    open: async (path) => file(await layer.open(path)),
    openSynced: async (path) => withSyncedWrites(file(await layer.open(path))),
    async rename(from, to) {
      step('rename');
      await layer.rename(from, to);
    },
    async remove(path) {
      step('remove');
      await layer.remove(path);
    },
  };
}
