// findOrCreate must accept any value of a unique column. The fix uses findCreateFind.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { DataTypes, Sequelize } from 'sequelize';

const db = new Sequelize(process.env.SERVICE, { logging: false });
const City = db.define('city', { name: { type: DataTypes.TEXT, unique: true } });
await City.sync({ force: true });
const method = process.env.FIXED ? 'findCreateFind' : 'findOrCreate';

await race({
  services: [process.env.SERVICE],
  reset: () => City.destroy({ where: {} }),
  object: () => ({ create: async (name) => (await City[method]({ where: { name } }))[1] }),
  calls: { create: [fc.constantFrom('Paris', 'Paris, Texas')] },
});
await db.close();
