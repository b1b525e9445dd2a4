// Only one edit of a version may succeed. The fix puts the version in the update's condition.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { DataSource, EntitySchema, OptimisticLockVersionMismatchError } from 'typeorm';

const url = process.env.SERVICE;
const Invoice = new EntitySchema({
  name: 'invoice',
  columns: {
    id: { type: 'int', primary: true },
    amount: { type: 'int' },
    version: { type: 'int', version: true },
  },
});
const db = new DataSource({ type: 'postgres', url, entities: [Invoice], synchronize: true });
const invoices = (await db.initialize()).getRepository(Invoice);

async function edit(version, amount) {
  if (process.env.FIXED)
    return (await invoices.update({ id: 1, version }, { amount })).affected > 0;
  try {
    const invoice = await invoices.findOne({
      where: { id: 1 },
      lock: { mode: 'optimistic', version },
    });
    await invoices.save({ ...invoice, amount });
    return true;
  } catch (error) {
    if (error instanceof OptimisticLockVersionMismatchError) return false;
    throw error;
  }
}

await race({
  services: [url],
  reset: () => db.query('delete from invoice; insert into invoice values (1, 50, 1)'),
  object: () => ({ edit }),
  calls: { edit: [fc.constantFrom(1, 2), fc.constantFrom(100, 200)] },
});
await db.destroy();
