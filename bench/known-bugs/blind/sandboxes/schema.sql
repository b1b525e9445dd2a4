create table if not exists sandboxes (name text primary key, state text not null, machine integer);
create table if not exists jobs (
  id serial primary key,
  sandbox text not null,
  action text not null,
  due timestamptz not null default now()
);
