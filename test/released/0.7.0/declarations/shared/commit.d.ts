type Values = Readonly<Record<string, string | null>>;
type ChangedEntries = readonly (readonly [key: string, value: string | null])[];
interface Commit {
  readonly kind: 'commit';
  readonly if: Values;
  readonly set: Values;
  readonly ttlMs?: number;
}
type CommitRule = (
  commit: Commit,
  current: Values,
) => {
  readonly isDone: boolean;
  readonly writes: Values;
};
export type { ChangedEntries, CommitRule, Values };
