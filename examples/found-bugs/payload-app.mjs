// A Payload site with one collection and one global, on the PostgreSQL database in SERVICE.

import { postgresAdapter } from '@payloadcms/db-postgres';
import { buildConfig, getPayload } from 'payload';

const collection = 'posts';

const payload = await getPayload({
  config: buildConfig({
    secret: 'a test secret',
    telemetry: false,
    typescript: { autoGenerate: false },
    logger: { options: { level: 'silent' } },
    db: postgresAdapter({ pool: { connectionString: process.env.SERVICE } }),
    collections: [
      {
        slug: collection,
        versions: { drafts: true },
        fields: [
          { name: 'title', type: 'text' },
          { name: 'tags', type: 'text', hasMany: true },
        ],
      },
    ],
    globals: [{ slug: 'site', fields: [{ name: 'motto', type: 'text' }] }],
  }),
});

export const { pool } = payload.db;

export const reset = () => pool.query('delete from _posts_v; delete from posts; delete from site');

export const app = {
  create: () => payload.create({ collection, data: { title: 'Untitled' } }),
  retitle: (id, title) => payload.update({ collection, id, data: { title } }),
  publish: (id) => payload.update({ collection, id, data: { _status: 'published' } }),
  remove: (id) => payload.delete({ collection, id }),
  get: (id) => payload.findByID({ collection, id, disableErrors: true }),
  setMotto: (motto) => payload.updateGlobal({ slug: 'site', data: { motto } }),
};
