const OPEN_LOTS_PER_SELLER = 2;

export const migrate = (pool) =>
  pool.query(`
    create table if not exists accounts (
      name text primary key,
      balance integer not null,
      held integer not null default 0
    );
    create table if not exists lots (
      id text primary key,
      seller text not null,
      state text not null default 'open',
      price integer not null default 0,
      leader text
    );
    create table if not exists bids (lot text not null, bidder text not null, amount integer not null)`);

const DEPOSIT = `
  insert into accounts (name, balance) values ($1, $2)
  on conflict (name) do update set balance = accounts.balance + $2 returning balance`;
const ACCOUNT = `
  select balance, held,
    array(select id from lots where leader = $1 and state = 'sold' order by id) as won
  from accounts where name = $1`;
const LOT = `
  select seller, state, price, leader,
    array(select bidder from bids where lot = $1 order by amount) as bidders
  from lots where id = $1`;

const first = async (db, text, values) => (await db.query(text, values)).rows[0] ?? null;
const lockLot = (db, id) => first(db, 'select * from lots where id = $1 for update', [id]);

async function lockAccounts(db, names) {
  const text = 'select * from accounts where name = any($1) order by name for update';
  const { rows } = await db.query(text, [names]);
  return names.map((name) => rows.find((row) => row.name === name));
}

function adjust(db, name, { balance = 0, held = 0 }) {
  const text = 'update accounts set balance = balance + $2, held = held + $3 where name = $1';
  return db.query(text, [name, balance, held]);
}

async function transaction(pool, work) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(client);
    await client.query('commit');
    return result;
  } catch (error) {
    await client.query('rollback');
    throw error;
  } finally {
    client.release();
  }
}

export const createAuctionHouse = (pool) => ({
  deposit: async (name, amount) => (await first(pool, DEPOSIT, [name, amount])).balance,

  withdraw: (name, amount) =>
    transaction(pool, async (db) => {
      const [account] = await lockAccounts(db, [name]);
      if (!account || account.balance - account.held < amount) return false;
      await adjust(db, name, { balance: -amount });
      return true;
    }),

  list: (id, seller) =>
    transaction(pool, async (db) => {
      const [account] = await lockAccounts(db, [seller]);
      if (!account) return 'unknown';
      const open = await db.query("select id from lots where seller = $1 and state = 'open'", [
        seller,
      ]);
      if (open.rowCount >= OPEN_LOTS_PER_SELLER) return 'limit';
      const text = 'insert into lots (id, seller) values ($1, $2) on conflict do nothing';
      return (await db.query(text, [id, seller])).rowCount === 1 ? 'listed' : 'exists';
    }),

  bid: (id, bidder, amount) =>
    transaction(pool, async (db) => {
      const lot = await lockLot(db, id);
      if (lot?.state !== 'open') return 'unavailable';
      if (lot.seller === bidder) return 'own';
      if (amount <= lot.price) return 'low';
      const [account] = await lockAccounts(db, [bidder, lot.leader]);
      const extra = lot.leader === bidder ? amount - lot.price : amount;
      if (!account || account.balance - account.held < extra) return 'funds';
      if (lot.leader) await adjust(db, lot.leader, { held: -lot.price });
      await adjust(db, bidder, { held: amount });
      await db.query('update lots set leader = $2, price = $3 where id = $1', [id, bidder, amount]);
      await db.query('insert into bids values ($1, $2, $3)', [id, bidder, amount]);
      return 'accepted';
    }),

  close: (id) =>
    transaction(pool, async (db) => {
      const lot = await lockLot(db, id);
      if (lot?.state !== 'open' || !lot.leader) return null;
      await lockAccounts(db, [lot.leader, lot.seller]);
      await db.query("update lots set state = 'sold' where id = $1", [id]);
      await adjust(db, lot.leader, { balance: -lot.price, held: -lot.price });
      await adjust(db, lot.seller, { balance: lot.price });
      return { winner: lot.leader, price: lot.price };
    }),

  async cancel(id) {
    const { rowCount } = await pool.query(
      "update lots set state = 'canceled' where id = $1 and state = 'open' and leader is null",
      [id],
    );
    return rowCount === 1;
  },

  account: (name) => first(pool, ACCOUNT, [name]),

  lot: (id) => first(pool, LOT, [id]),
});
