// Disks of which a node has each one for itself, so that faults can hit them.

export interface Disks {
  /** Of the process that has mounted them. */
  readonly pid: number;
  /** Where a node's folder is. */
  folderOf(id: number): string;
  /** Leaves no room. Files may keep what is left of their last page. */
  fill(id: number): Promise<void>;
  /** Returns whether a program was refused space, or queried the free space, since the disk became full. */
  wasFullNoticed?(id: number): Promise<boolean>;
  free(id: number): Promise<void>;
  /** Of what was not synced, some or all is lost. Nobody uses it meanwhile. `seed`: of what is. */
  cutPower?(id: number, seed: number): Promise<void>;
  /** Nobody uses them any more. */
  unmount(): Promise<void>;
}
