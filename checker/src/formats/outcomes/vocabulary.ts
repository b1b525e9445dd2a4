/** The complete list of texts that report an outcome. A test compares it with the manual. */

const list = (text: string): readonly string[] => text.split(/\s*[|\n]\s*/).filter(Boolean);

/**
 * The spellings of each meaning. `info` states that the outcome is indeterminate, `error` gives no
 * cause, `unknown` gives one that is unrelated to the data, and `refused` is a false precondition.
 */
export const SPELLINGS = {
  none: list(
    '- | n/a | na | no err | no error | no errors | no exception | err none | err nil | error none',
  ),
  true: list('true | t | yes | y | 1'),
  false: list('false | f | no | n | 0'),
  ok: list(`ok | okay | success | successful | succeeded | complete | completed | done | ack | acked
    acknowledged | committed | applied | stored | created | deleted | fulfilled | found | hit
    no content | status ok | 200 | 201 | 204`),
  fail: list('fail | failed | failure | aborted | rejected'),
  info: list('info | unknown | pending | indeterminate'),
  error: list('err | error | errored | exception | AxiosError | ERR_BAD_REQUEST'),
  missing: list(`not found | not exist | not exists | does not exist | doesn't exist | not present
    absent | missing | miss | cache miss | 404 | no key | missing key | key missing | key absent
    key not found | key was not found | key not exist | key not exists | key does not exist
    key doesn't exist | key not present | item not found | entry not found | record not found
    document not found | object not found | element not found | value not found
    item does not exist | entry does not exist | record does not exist | document does not exist
    object does not exist | object doesn't exist | no such key | no such item | no such entry
    no such record | no such document | no such object | no such element | no such value
    no value present | no rows | no rows in result set | no documents | no documents in result
    the specified key does not exist | requested key not found | redis: nil | KeyError | NoNode | ZNONODE
    zk: node does not exist | key {key} not found | key {key} does not exist | {key} not found
    no such key {key}`),
  empty: list(`empty | exhausted | queue empty | queue is empty | empty queue | queue exhausted
    stack empty | stack is empty | empty stack`),
  refused:
    list(`mismatch | cas mismatch | value mismatch | version mismatch | bad version | ErrVersion
    412 | precondition failed | failed precondition | condition failed | compare failed
    comparison failed | conditional check failed | conditional request failed
    the conditional request failed | did not succeed | value changed | cas conflict
    compare and swap conflict | wrong last sequence`),
  timeout: list(`time out | timed out | i/o timeout | socket timeout | read timeout | write timeout
    connect timeout | connection timeout | request timeout | operation timeout | client timeout
    rpc timeout | net timeout | network timeout | gateway timeout | read timed out | write timed out
    connect timed out | connection timed out | request timed out | operation timed out
    command timed out | deadline exceeded | context deadline exceeded | ETIMEDOUT | 408 | 504
    the operation was aborted due to timeout | timeout after {time} | timed out after {time}
    request timed out after {time} | operation timed out after {time} | deadline exceeded after {time}
    timeout of {time} exceeded | Timeout reading from {word}
    context deadline exceeded (Client.Timeout exceeded while awaiting headers)
    Read timed out. (read timeout={time})`),
  unknown: list(`canceled | cancelled | context canceled | interrupted | abort | crash | crashed
    this operation was aborted | the operation was aborted | connection error | connect exception
    connection refused | connection reset | connection reset by peer | connection closed
    connection is closed | connection closed by server | connection lost | connection loss
    connection failed | connection aborted | connection terminated unexpectedly | conn refused
    conn reset | conn closed | bad connection | not connected | disconnected | broken pipe | EOF
    unexpected EOF | socket error | socket exception | socket closed | socket hang up | fetch failed
    use of closed network connection | transport is closing | network error | network partition
    partition | partitioned | unreachable | network unreachable | network is unreachable
    host unreachable | no route to host | no such host | no response | no reply | node down
    server down | shut down | shutting down | unavailable | service unavailable
    temporarily unavailable | no leader | not leader | not the leader | wrong leader | leader changed
    leadership lost | not primary | NotWritablePrimary | no quorum | quorum lost | overloaded
    throttled | busy | too many requests | deadlock | deadlock detected | rollback | internal error
    internal server error | bad gateway | ErrMaybe | ECONNREFUSED | ECONNRESET | ECONNABORTED | EPIPE
    EHOSTUNREACH | ENETUNREACH | ENOTFOUND | 429 | 500 | 502 | 503 | connect ENOENT {word}`),
};

/** The complete messages of libraries. Each has the meaning of its `{cause}`, if that has one. */
export const MESSAGES = list(`
  rpc error: code = {cause} desc = {cause}
  rpc error: code = {outage} desc = {text}
  rpc error: code = {word} desc = {outage}
  {n} {outage}: {text}
  5 {cause}
  9 {cause}
  StatusCode.{cause}
  codes.{cause}
  HTTP {cause}
  HTTP Error {cause}
  status {cause}
  status code {cause}
  Request failed with status code {cause}
  {status} {cause}
  An error occurred ({cause}) when calling the {word} operation: {text}
  {cause} (Service: {text})
  KeeperErrorCode = {cause} for {word}
  KeeperErrorCode = {cause}
  {n}: {cause} ({text}) [{n}]
  nats: API error {n}: {cause}: {n}
  nats: {cause}: {n}
  [Errno {n}] {outage}
  {outage} (os error {n})
  Error {n} connecting to {word} {outage}
  connect {outage} {word}
  connect {outage}
  getaddrinfo {outage} {word}
  read {outage}
  write {outage}
  ERR {cause}
  {cause}: {key}
  {cause}: {cause}`);

/** Libraries put these before a message, with a colon. They do not change its meaning. */
export const PREFIXES = list(`err | error | exception | AxiosError | HTTPError | ClientError
  botocore.exceptions.ClientError | etcdserver | leveldb | pebble | badger | memcache | nats | sql
  mongo | redis | raft | kv | get | put | get {key} | put {key} | {key}`);

/** These prefixes name something other than the key, so only an outage keeps its meaning after them. */
export const OUTAGE_PREFIXES = list(`dial tcp | dial tcp {word} | read tcp {word} | write tcp {word}
  dial unix {word} | lookup {word} | connect | read | write | driver | {word} "http{word}"`);
