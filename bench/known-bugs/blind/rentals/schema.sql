create table items (
  id text primary key,
  units integer not null,
  daily_rate integer not null
);

create table rentals (
  id text primary key,
  item text not null references items,
  first_day integer not null,
  days integer not null,
  daily_rate integer not null,
  card text not null,
  state text not null,
  -- Customer support reads the list of all states that the rental has had.
  history text[] not null,
  pay_by timestamptz not null default now() + interval '5 seconds',
  deposit_amount integer not null,
  -- These three columns copy the gateway's record of the deposit.
  deposit_status text not null default 'none',
  deposit_refunded integer not null default 0,
  deposit_version integer not null default 0,
  -- This is the sum of the rental's rows in `refunds`, sent or not.
  refund_total integer not null default 0
);

create table refunds (
  id serial primary key,
  rental_id text not null references rentals,
  amount integer not null,
  is_sent boolean not null default false
);

-- A rental has at most one job, which sends all its outstanding requests to the gateway.
create table jobs (
  rental_id text primary key references rentals,
  -- Each request for work draws a new ticket, even if the job exists.
  ticket serial,
  run_at timestamptz not null default now(),
  locked_at timestamptz
);

create table webhook_events (id text primary key);

create table ledger (
  id serial primary key,
  item text not null,
  amount integer not null
);

-- The report contains all ledger entries up to `report_cursor.position`.
create table revenue (item text primary key, total integer not null default 0);
create table report_cursor (position integer not null);

insert into items values ('van', 1, 70), ('bike', 500, 15);
insert into revenue (item) select id from items;
insert into report_cursor values (0);
