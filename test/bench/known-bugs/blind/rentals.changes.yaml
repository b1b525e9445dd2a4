# Each change replaces the only occurrence of `find` in `file`. proofs/rentals.mjs shows that it is
# a bug. The comment above a change links to the public report that it is modelled on.

# https://github.com/medusajs/medusa/issues/16681
- name: rentals-1
  bug: Each attempt at a refund has a new idempotency key
  file: rentals/worker.mjs
  find: 'key: `refund-${refund.id}`'
  replace: 'key: `refund-${refund.id}-${Date.now()}`'
# https://github.com/Eventuous/eventuous/issues/222
- name: rentals-2
  bug: Ledger entries commit out of order, so the report's cursor skips one
  file: rentals/api.mjs
  find: await client.query('select pg_advisory_xact_lock($1)', [LEDGER_LOCK]);
  replace: ''
# https://github.com/calcom/cal.diy/issues/13397
- name: rentals-3
  bug: A reservation checks availability without locking the item
  file: rentals/api.mjs
  find: from items where id = $1 for no key update
  replace: from items where id = $1
# https://github.com/omniaura/omniclaw/pull/391
- name: rentals-4
  bug: A webhook is marked as processed outside the transaction that processes it
  file: rentals/api.mjs
  find: isNewEvent(client, event)
  replace: isNewEvent(pool, event)
# https://github.com/drizzle-team/drizzle-orm/issues/6114
- name: rentals-5
  bug: A connection whose rollback timed out returns to the pool with its transaction open
  file: rentals/common.mjs
  find: "// Closing the connection rolls the transaction back.\n    client.release(true);"
  replace: "await client.query('rollback').catch(() => {});\n    client.release();"
# https://github.com/schmittjoh/JMSJobQueueBundle/issues/258
- name: rentals-6
  bug: The lock of a dead worker's job never expires
  file: rentals/worker.mjs
  find: (locked_at is null or locked_at < now() - interval '4 seconds')
  replace: locked_at is null
# https://github.com/mollie/WooCommerce/pull/1182
- name: rentals-7
  bug: Expiry acts on a state that it read before the payment committed
  file: rentals/worker.mjs
  find: "(rental) => rental.state === 'pending' && { state: 'expired' }"
  replace: "() => ({ state: 'expired' })"
# https://github.com/paypal/mirakl-hyperwallet-connector/issues/35
- name: rentals-8
  bug: A late webhook overwrites a newer status of the deposit
  file: rentals/api.mjs
  find: if (deposit.version <= rental.deposit_version) return null;
  replace: ''
