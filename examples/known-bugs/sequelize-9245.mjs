// findOrCreate must create each row once. The fix is a unique index.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { DataTypes, Sequelize } from 'sequelize';

const db = new Sequelize(process.env.SERVICE, { logging: false });
const Venue = db.define('venue', {
  name: { type: DataTypes.TEXT, unique: Boolean(process.env.FIXED) },
});
await Venue.sync({ force: true });

await race({
  services: [process.env.SERVICE],
  reset: () => Venue.destroy({ where: {} }),
  object: () => ({ create: async (name) => (await Venue.findOrCreate({ where: { name } }))[1] }),
  calls: { create: [fc.constantFrom('Arena', 'Park')] },
});
await db.close();
