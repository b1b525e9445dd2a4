type TurnKind = 'call' | 'question' | 'answer' | 'push' | 'timer';
declare const MISHAPS: readonly ['refused', 'lost', 'twice'];
type Mishap = (typeof MISHAPS)[number];
interface Turn {
  readonly name: string;
  readonly label: string;
  readonly nth: number;
  readonly kind: TurnKind;
  readonly owner: string;
  readonly of: string;
  readonly sinceMs: number;
  readonly since: number;
  readonly dueMs: number | null;
  readonly mishaps: readonly Mishap[];
  readonly tell: () => string;
  readonly fire: (mishap: Mishap | null) => void;
}
interface Choice {
  readonly turn: Turn;
  readonly lateMs?: number;
  readonly mishap?: Mishap | null;
}
interface Joined {
  readonly turn: Turn;
  readonly ticks: number;
}
interface Step {
  readonly name: string;
  readonly ticks: number | null;
  readonly lateMs: number;
  readonly mishap: Mishap | null;
}
interface Schedule {
  readonly next: (ready: readonly Turn[], nowMs: number) => Choice;
  readonly isFair?: boolean;
  readonly joins: (candidates: readonly Turn[], before: Turn) => Joined | null;
}
interface SlowOptions {
  readonly name?: string;
  readonly inOrder?: boolean;
  readonly fails?: boolean | readonly Mishap[];
  readonly real?: boolean;
}
type Slow = <T extends object>(target: T, options?: string | SlowOptions) => T;
export type { Choice, Joined, Mishap, Schedule, Slow, SlowOptions, Step, Turn, TurnKind };
