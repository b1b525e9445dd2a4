// The places at which the threads of a real server waited after a stall. They are evidence for a reader,
// and no verdict or signature depends on them.

export interface QuotedFrame {
  readonly name: string;
  /** A `file:line`, relative to the definition's `cwd` if the file is inside it. */
  readonly place: string;
  /** The source line, if its file is on this machine. */
  readonly code?: string;
}

/** The threads that wait at the same frames in the same way. */
export interface ThreadGroup {
  readonly kind: 'goroutine' | 'thread' | 'task' | 'promise';
  readonly count: number;
  /** The runtime's word for the wait, such as `chan send`. */
  readonly state?: string;
  /** The function of the runtime or of a library that the first frame has called. */
  readonly call?: string;
  /** Present if the threads wait for a mutex. In Python, the text of the source line decides that. */
  readonly waitsForLock?: true;
  /** The frames in the user's code, innermost first. If no thread has one, these are frames of libraries. */
  readonly frames: readonly QuotedFrame[];
}

export interface ThreadDump {
  /** The node's index in the scenario. */
  readonly replica: number;
  /** The groups that wait for a lock come first, and then the likeliest holders of that lock. */
  readonly groups: readonly ThreadGroup[];
  /** Sentences about the node's processes, such as the reason why one gave no dump. */
  readonly notes: readonly string[];
}

/** Follows a node's name in the name of the file with its whole dump. */
export const THREADS_SUFFIX = '.threads.txt';
