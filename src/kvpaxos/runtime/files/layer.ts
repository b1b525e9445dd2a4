// The file system operations that replica storage needs. The production implementation uses
// Node.js. Tests substitute implementations that count calls, inject errors and lose unsynced data.

/** An open file. Positions and sizes are in bytes. */
export interface OpenFile {
  write(bytes: Uint8Array, position: number): Promise<void>;
  /** Makes all writes to this file durable, along with the metadata needed to read them. */
  datasync(): Promise<void>;
  close(): Promise<void>;
}

/**
 * Wraps a file so that `datasync` follows every write. This is the fallback when `O_DSYNC` cannot
 * be used.
 */
export function withSyncedWrites(file: OpenFile): OpenFile {
  return {
    async write(bytes, position) {
      await file.write(bytes, position);
      await file.datasync();
    },
    datasync: () => file.datasync(),
    close: () => file.close(),
  };
}

/** The contents of a file. Unreadable sectors are filled with zeros. */
export interface FileContents {
  readonly bytes: Uint8Array;
  /** Indexes of the sectors that could not be read. */
  readonly unreadable: ReadonlySet<number>;
}

export interface FileLayer {
  /** Returns the file names in a directory, or null if the directory does not exist. */
  list(directory: string): Promise<readonly string[] | null>;
  /** Creates a directory and its missing parents, which only their owner can access. */
  makeDirectory(directory: string): Promise<void>;
  /** Makes file creations, renames and deletions in the directory durable. */
  syncDirectory(directory: string): Promise<void>;
  /** Creates an empty file that only its owner can access, or truncates an existing one. */
  create(path: string): Promise<OpenFile>;
  /** Opens an existing file for writing. */
  open(path: string): Promise<OpenFile>;
  /**
   * Opens an existing file so that every write is durable when it completes, without `datasync`.
   */
  openSynced(path: string): Promise<OpenFile>;
  read(path: string): Promise<FileContents>;
  /** Renames a file, replacing `to` if it exists. */
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
}
