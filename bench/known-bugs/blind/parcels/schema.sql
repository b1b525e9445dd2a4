-- All amounts are in cents.

create table accounts (
  id text primary key,
  balance integer not null
);

create table entries (
  id serial primary key,
  account text not null references accounts,
  kind text not null,
  reference text not null,
  amount integer not null,
  balance integer not null
);

create table parcels (
  id serial primary key,
  account text not null references accounts,
  key text not null,
  service text not null,
  price integer not null,
  address text not null,
  revision integer not null default 1,
  state text not null
);

create table responses (
  key text primary key,
  body jsonb not null
);

create table outbox (
  id serial primary key,
  account text not null references accounts,
  kind text not null,
  payload jsonb not null,
  attempts integer not null default 0,
  available_at timestamptz not null default now()
);

-- The only row holds the number of the last carrier event that was applied.
create table feed (position integer not null);
insert into feed values (0);

insert into accounts values ('acme', 3000), ('globex', 3000);
insert into entries (account, kind, reference, amount, balance)
select id, 'opening', id, balance, balance from accounts;
