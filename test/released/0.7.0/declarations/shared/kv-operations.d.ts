type KvInput =
  | {
      readonly kind: 'get';
      readonly key: string;
    }
  | {
      readonly kind: 'put';
      readonly key: string;
      readonly value: string;
    }
  | {
      readonly kind: 'append';
      readonly key: string;
      readonly value: string;
    }
  | {
      readonly kind: 'delete';
      readonly key: string;
    }
  | {
      readonly kind: 'cas';
      readonly key: string;
      readonly from: string | null;
      readonly to: string;
    };
type KvOutput = string | boolean | null;
type KvState = string | null;
interface Versioned {
  readonly value: KvState;
  readonly version: number;
}
interface VersionedOutput {
  readonly value: KvOutput;
  readonly version: number;
}
type KvValues = Readonly<Record<string, string | null>>;
interface KvCommit {
  readonly kind: 'commit';
  readonly if: KvValues;
  readonly set: KvValues;
}
export type { KvCommit, KvInput, KvOutput, KvState, KvValues, Versioned, VersionedOutput };
