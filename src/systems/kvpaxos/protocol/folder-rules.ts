// What a replica's process decides of its folder before the protocol begins. Real folders and the simulated disk ask
// the same rules, so that a planted bug replaces what real replicas do.

/** Whose disk this is. */
export interface Owner {
  /** Sixteen hexadecimal digits. */
  readonly cluster: string;
  readonly replica: number;
}

export interface FolderRules {
  /** How many bytes are taken from a read that was asked for `asked` and has given `count`, which is less. */
  bytesRead(count: number, asked: number): number;
  /** Is a folder opened that says to be of `found`? */
  isOwnFolder(found: Owner, own: Owner): boolean;
  /** May a lock be taken from its holder? `answers`: its socket does; `isSeen`: there is a process of its number. */
  isHolderGone(answers: boolean, isSeen: boolean): boolean;
}

export const SOUND_FOLDER_RULES: FolderRules = {
  // The error comes only with the next read: see storage/reading.ts.
  bytesRead: (count) => count,
  // Nothing in a log itself says what it is missing.
  isOwnFolder: (found, own) => found.cluster === own.cluster && found.replica === own.replica,
  // Numbers of processes mean nothing from one container to the next.
  isHolderGone: (answers) => !answers,
};

/** These rules, and the sound ones where there are none. Each is looked up when it is asked. */
export function folderRules(rules: Partial<FolderRules> = {}): FolderRules {
  const sound = SOUND_FOLDER_RULES;
  return {
    bytesRead: (...asked) => rules.bytesRead?.(...asked) ?? sound.bytesRead(...asked),
    isOwnFolder: (...asked) => rules.isOwnFolder?.(...asked) ?? sound.isOwnFolder(...asked),
    isHolderGone: (...asked) => rules.isHolderGone?.(...asked) ?? sound.isHolderGone(...asked),
  };
}
