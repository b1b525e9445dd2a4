// The kvpaxos message kinds, record kinds and coverage points that a scenario can refer to.

import type { Vocabulary } from '../../lab/scenario/vocabulary.ts';
import { PEER_CODECS } from '../protocol/codec/peer-messages.ts';
import { RECORD_KINDS } from '../protocol/codec/record.ts';
import { REQUEST_KINDS, REPLY_KINDS } from '../replica/inputs.ts';
import { COVERAGE_POINTS } from '../replica/coverage-points.ts';

export const STORE_VOCABULARY: Vocabulary = {
  replicasSend: [...Object.keys(PEER_CODECS), ...REPLY_KINDS],
  clientsSend: [...REQUEST_KINDS],
  records: RECORD_KINDS,
  marks: COVERAGE_POINTS,
};
