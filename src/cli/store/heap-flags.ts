// How a replica's garbage is collected, during which every request waits, and given back. That can be said only when a
// process starts. Called by `kvpaxos dev`; examples/kvpaxos.service says the same.

/** Much of what a replica makes stays in its log, and is copied out of the nursery: of 4 MiB at a time instead of 16. */
const SMALL_NURSERY = '--max-semi-space-size=4';

/**
 * V8 shrinks the heap of a process that rests, and then lets it grow slowly (`MemoryReducer::ShouldGrowHeapSlowly`):
 * when clients come back, it collects all of the heap more than once a second.
 */
const NO_SHRINKING = '--no-memory-reducer';

/** Flags for Node. They would overrule NODE_OPTIONS, so a size that the user has given there is left alone. */
export function heapFlags(env: NodeJS.ProcessEnv): string[] {
  const hasSize = /--max[-_]semi[-_]space[-_]size/.test(env['NODE_OPTIONS'] ?? '');
  return hasSize ? [NO_SHRINKING] : [SMALL_NURSERY, NO_SHRINKING];
}

/**
 * glibc gives a long buffer back to the system when it is freed, but then raises the threshold for "long" to its size
 * (mallopt(3), M_MMAP_THRESHOLD): a leader would keep for ever what it once needed to let another replica catch up.
 * A threshold that is given stays; this is the one that glibc begins with.
 */
export function heapEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return { MALLOC_MMAP_THRESHOLD_: String(128 << 10), ...env };
}
