// Reads all data of a service, so that the `Promise.all` loop can apply `compareData`. It excuses no
// generated values, because the subjects with that option store none.

type Reader = () => Promise<unknown>;

async function redisReader(url: string): Promise<Reader> {
  const { Redis } = await import('ioredis');
  const redis = new Redis(url);
  // A dump of a hash depends on the order in which its fields were added.
  const read = async (key: string): Promise<unknown> => [
    key,
    (await redis.type(key)) === 'hash'
      ? Object.entries(await redis.hgetall(key))
          .map(String)
          .toSorted()
      : (await redis.dumpBuffer(key)).toString('latin1'),
  ];
  return async () => Promise.all((await redis.keys('*')).toSorted().map(read));
}

async function postgresReader(connectionString: string): Promise<Reader> {
  const { Pool } = await import('pg');
  const pool = new Pool({ connectionString, max: 1 });
  const { rows } = await pool.query<{ name: string }>(
    "select quote_ident(tablename) as name from pg_tables where schemaname = 'public'",
  );
  if (rows.length === 0) throw new Error('The baseline needs the tables to exist before `race`.');
  const tables = rows.map(
    ({ name }) => `array(select t::text from ${name} t order by 1) as ${name}`,
  );
  return async () => (await pool.query(`select ${tables.join(', ')}`)).rows;
}

export const dataReader = (url: string): Promise<Reader> =>
  url.startsWith('redis') ? redisReader(url) : postgresReader(url);
