create table if not exists merchants (name text primary key, balance integer not null);
create table if not exists payouts (
  id text primary key,
  merchant text not null,
  amount integer not null,
  account text not null,
  state text not null default 'queued',
  attempts integer not null default 0,
  due timestamptz not null default now() + interval '500 milliseconds'
);
create table if not exists feeds (
  name text primary key,
  sequence integer not null default 0,
  owner text,
  expiry timestamptz not null default now()
);
insert into merchants values ('acme', 100), ('bolt', 100) on conflict do nothing;
insert into feeds (name) values ('bank') on conflict do nothing;
