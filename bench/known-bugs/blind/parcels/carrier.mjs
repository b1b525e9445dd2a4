// Stands in for the carrier. Every request is idempotent for the references that it names.

import { serve } from './http.mjs';

const DELIVERY_MS = 1000;
const ISLAND_SURCHARGE = 200;
const PAGE_SIZE = 20;

const labels = new Map();
const events = [];

function publish(kind, { reference }, amount) {
  events.push({ number: events.length + 1, kind, reference, amount });
}

function collect(label) {
  label.status = 'collected';
  if (label.address.startsWith('Isle of')) {
    label.surcharge = ISLAND_SURCHARGE;
    publish('surcharge', label, label.surcharge);
  }
  setTimeout(() => {
    label.status = 'delivered';
    publish('delivery', label);
  }, DELIVERY_MS);
}

serve({
  'GET /labels': () => [...labels.values()],

  // Returns the events that follow the given number.
  'GET /events/:id': (number) => events.slice(Number(number), Number(number) + PAGE_SIZE),

  // An express parcel needs a signature, so it cannot go to a post office box.
  'PUT /labels/:id'(reference, { service, address }) {
    const status = service === 'express' && address.startsWith('PO Box') ? 'refused' : 'valid';
    if (!labels.has(reference))
      labels.set(reference, { reference, service, address, status, surcharge: 0 });
    return labels.get(reference);
  },

  'POST /labels/:id/void'(reference) {
    const label = labels.get(reference);
    if (label?.status === 'valid') label.status = 'void';
    return label ?? { reference, status: 'unknown' };
  },

  // The driver takes only the parcels that have a valid label.
  'POST /pickups'(_, { references }) {
    for (const reference of references)
      if (labels.get(reference)?.status === 'valid') collect(labels.get(reference));
    return { ok: true };
  },
});
