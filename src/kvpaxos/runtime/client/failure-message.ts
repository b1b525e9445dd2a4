// Converts the protocol's failure reasons to error messages for users. The reasons themselves
// cannot be reworded, because they are part of the trace hashes of saved scenarios.

const MESSAGES: readonly (readonly [reason: RegExp, message: string])[] = [
  [/^nobody would vote$/, 'a cluster needs at least one voter'],
  [/^a replica votes twice$/, 'the list of voters contains a duplicate'],
  [
    /^quorums of (\d+) and (\d+) among (\d+) need not intersect$/,
    'the quorum sizes $1 and $2 must add up to more than the number of voters ($3)',
  ],
  [
    /^(replica \d+) has not been heard of lately.*/,
    'the leader has no recent message from $1; check that the replica is running',
  ],
  [
    /^(replica \d+) cannot read what the cluster writes$/,
    "$1 does not support the cluster's data format; upgrade the replica first",
  ],
  [/ has not caught up yet$/, '$&; retry later'],
  [
    /^(replica \d+) cannot replace itself.*/,
    '$1 cannot replace itself; restart it with an empty data directory, and it rejoins automatically',
  ],
  [/^another change is under way$/, 'another cluster change is in progress; retry later'],
  [/^too few voters of that configuration.*/, 'the leader cannot reach a quorum of the new voters'],
  [/^a time to live is from 1 to (\d+).*/, 'the TTL must be an integer from 1 to $1 milliseconds'],
  [/^the value would become longer.*/, 'the resulting value would exceed the size limit'],
  [
    /^a key is longer than (\d+) code units or a value than (\d+)$/,
    'the key or value is too long; the limits are $1 and $2 UTF-16 code units, respectively',
  ],
  [/^an earlier request of the session (.*)/, 'the session ended because an earlier request $1'],
  [/^never sent$/, 'the request timed out or its session ended before it could be sent'],
];

/** Returns the error message for a failure reason. An unlisted reason is returned unchanged. */
export function failureMessage(reason: string): string {
  const entry = MESSAGES.find(([pattern]) => pattern.test(reason));
  return entry === undefined ? reason : reason.replace(...entry);
}
