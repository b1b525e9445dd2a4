// With optimisticConcurrency, saving a stale document must fail, even if it is unchanged.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import mongoose from 'mongoose';

await mongoose.connect(process.env.SERVICE, { useNewUrlParser: true, useUnifiedTopology: true });
const schema = new mongoose.Schema({ price: Number }, { optimisticConcurrency: true });
const Item = mongoose.model('Item', schema);
let savedVersion;

async function setPrice(price) {
  const item = await Item.findOne();
  const isStale = item.__v < savedVersion;
  await item.set({ price }).save();
  savedVersion = Math.max(savedVersion, item.__v);
  return isStale ? 'stale' : 'saved';
}

await race({
  services: [process.env.SERVICE],
  async reset() {
    await Item.deleteMany();
    savedVersion = (await Item.create({ price: 1 })).__v;
  },
  object: () => ({ setPrice }),
  calls: { setPrice: [fc.constantFrom(1, 2)] },
  mayRefuse: (outcome) => /VersionError|DocumentNotFoundError/.test(outcome),
  invariant: (_, calls) => calls.every(({ result }) => result !== 'stale'),
});
await mongoose.disconnect();
