// Confirms the races of Payload without linlab.

import { app, pool, reset } from './payload-app.mjs';
import { countWrongOutcomes } from './support/overlap.mjs';

const succeeded = ({ status }) => status === 'fulfilled';
const retitle = (id) => app.retitle(id, 'News');

async function createPost() {
  await reset();
  return (await app.create()).id;
}

await countWrongOutcomes('An update is lost', {
  prepare: createPost,
  calls: [app.publish, retitle],
  async isWrong(id, results) {
    const { title, _status: status } = await app.get(id);
    return results.every(succeeded) && (title !== 'News' || status !== 'published');
  },
});

await countWrongOutcomes('A deleted post exists', {
  prepare: createPost,
  calls: [app.remove, retitle],
  isWrong: async (id, [removal]) => succeeded(removal) && (await app.get(id)) !== null,
});

await countWrongOutcomes('A global has two rows', {
  prepare: reset,
  calls: [() => app.setMotto('x'), () => app.setMotto('y')],
  isWrong: async () => (await pool.query('select from site')).rowCount === 2,
});

process.exit(); // Payload keeps a connection open.
