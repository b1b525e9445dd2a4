interface ObservedCall {
  readonly type: string;
  readonly process: number;
  readonly call: number;
  readonly return: number | null;
  readonly outcome: 'completed' | 'crashed' | 'incomplete';
}
interface Evidence {
  readonly calls: number;
  readonly completed: number;
  readonly crashed: number;
  readonly overlaps: number;
  readonly clients: number;
  readonly completedByType: Readonly<Record<string, number>>;
  readonly faults: Readonly<Record<string, number>>;
}
interface EvidenceGap {
  readonly kind:
    | 'no-calls'
    | 'all-crashed'
    | 'never-completed'
    | 'no-overlap'
    | 'fault-not-applied';
  readonly names: readonly string[];
  readonly reason: string;
}
declare class EvidenceCounter {
  addHistory(calls: readonly ObservedCall[]): this;
  addFault(name: string, applied: number): this;
  get evidence(): Evidence;
}
declare function evidenceGaps(evidence: Evidence): EvidenceGap[];
declare function describeEvidence({ calls, completed, overlaps, faults }: Evidence): string;
export { EvidenceCounter, describeEvidence, evidenceGaps };
export type { Evidence, EvidenceGap, ObservedCall };
