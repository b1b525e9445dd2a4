// The rules that a replica applies to its data directory before the protocol starts. Real
// directories and the simulated disk share these rules, so a mutant replaces the same code that
// real replicas run.

/** The cluster and replica that a data directory belongs to. */
export interface Owner {
  /** The cluster ID, as 16 hexadecimal digits. */
  readonly cluster: string;
  readonly replica: number;
}

export interface DirectoryRules {
  /**
   * Returns how many bytes to treat as read after a short read, which returned `count` of the
   * `requested` bytes.
   */
  bytesRead(count: number, requested: number): number;
  /** Returns whether the replica `own` may open a directory whose recorded owner is `found`. */
  isOwnFolder(found: Owner, own: Owner): boolean;
  /**
   * Returns whether the directory lock may be taken over. `isResponding` is true if the holder's
   * socket responds, and `pidExists` is true if a process with the holder's PID exists.
   */
  isHolderGone(isResponding: boolean, pidExists: boolean): boolean;
}

export const CORRECT_DIRECTORY_RULES: DirectoryRules = {
  // A short read can precede a bad sector. Only the next read reports the error.
  bytesRead: (count) => count,
  // The owner must match, because another replica's log looks valid although it lacks this
  // replica's records.
  isOwnFolder: (found, own) => found.cluster === own.cluster && found.replica === own.replica,
  // Ignore the PID, which is meaningless across containers.
  isHolderGone: (isResponding) => !isResponding,
};

/**
 * Combines rule overrides with the correct rules as defaults. Each override is looked up on every
 * call.
 */
export function resolveDirectoryRules(rules: Partial<DirectoryRules> = {}): DirectoryRules {
  const defaults = CORRECT_DIRECTORY_RULES;
  return {
    bytesRead: (...args) => rules.bytesRead?.(...args) ?? defaults.bytesRead(...args),
    isOwnFolder: (...args) => rules.isOwnFolder?.(...args) ?? defaults.isOwnFolder(...args),
    isHolderGone: (...args) => rules.isHolderGone?.(...args) ?? defaults.isHolderGone(...args),
  };
}
