create table if not exists tx_barrier (
  tx varchar(128) collate "C" not null,
  branch varchar(64) collate "C" not null,
  state smallint not null,
  epoch bigint not null,
  started bigint not null,
  try_result bytea,
  end_result bytea,
  at timestamptz default current_timestamp not null,
  primary key (tx, branch)
);
do 'begin if not exists (select from pg_index join pg_class on oid = indexrelid
    where indrelid = ''tx_barrier''::regclass and relname = ''tx_barrier_started'') then
  create index if not exists tx_barrier_started on tx_barrier (started); end if; end';
create table if not exists tx_barrier_mark (
  id smallint not null,
  mark bigint not null,
  primary key (id)
);
insert into tx_barrier_mark overriding system value values ('1', '-9223372036854775808');
