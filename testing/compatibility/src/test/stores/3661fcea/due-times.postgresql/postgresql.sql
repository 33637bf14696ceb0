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
insert into tx_barrier overriding system value values ('reserved', 'hold', '1', '1', '1614834368562535', '\x', null, '2027-01-05 10:00:42.193021+00');
insert into tx_barrier overriding system value values ('paying', 'hold', '1', '2', '1614834370452178', '\x', null, '2027-01-05 10:00:42.777233+00');
insert into tx_barrier overriding system value values ('expired', 'hold', '1', '3', '1614834370762715', '\x', null, '2027-01-05 10:00:43.092534+00');
insert into tx_barrier overriding system value values ('refunding', 'hold', '1', '4', '1614834371016304', '\x', null, '2027-01-05 10:00:43.354872+00');
insert into tx_barrier overriding system value values ('reserved', 'reserve', '1', '7', '1618722367476659', '\x', null, '2027-01-05 10:00:44.656162+00');
insert into tx_barrier overriding system value values ('paying', 'reserve', '1', '7', '1618722367571501', '\x', null, '2027-01-05 10:00:44.779429+00');
insert into tx_barrier overriding system value values ('expired', 'reserve', '1', '7', '1618722367613976', '\x', null, '2027-01-05 10:00:44.834609+00');
insert into tx_barrier overriding system value values ('refunded', 'hold', '3', '7', '1618722367768856', '\x', '\x', '2027-01-05 10:00:43.551484+00');
insert into tx_barrier_mark overriding system value values ('1', '-9223372036854775808');
