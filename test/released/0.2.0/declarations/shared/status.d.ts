import { Format, Configuration, Mark } from './marks.js';
interface Counters {
  framesIn: number;
  framesOut: number;
  messagesIn: number;
  badFrames: number;
  dropped: number;
}
type AboutItself = 'hello' | 'status' | 'heard' | 'votes';
type Question = AboutItself | `view ${string}` | `changes ${string}`;
interface Hello {
  readonly cluster: string;
  readonly replica: number;
  readonly format: Format;
  readonly logFormat?: Format;
  readonly replicas: readonly {
    readonly id: number;
    readonly client: string;
  }[];
}
interface ReplicaStatus {
  readonly replica: number;
  readonly pid: number;
  readonly upSeconds: number;
  readonly life: number;
  readonly role: 'leader' | 'candidate' | 'follower' | 'learner';
  readonly leader: number | null;
  readonly promised: string;
  readonly configuration: Configuration | null;
  readonly decidedUpTo: number;
  readonly appliedUpTo: number;
  readonly logFrom: number;
  readonly keys: number;
  readonly sessions: number;
  readonly counters: Readonly<Counters>;
  readonly droppedTo: Readonly<Record<string, number>>;
  readonly marks: Readonly<Partial<Record<Mark, number>>>;
}
export type { Hello, Question, ReplicaStatus };
