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
insert into tx_barrier overriding system value values ('held', 'stock', '1', '42', '1714979289123000', '\x726573756c74206f662068656c6420545259', null, '2027-01-10 07:00:41.219492+00');
insert into tx_barrier overriding system value values ('confirmed', 'stock', '2', '42', '1714979289123000', '\x726573756c74206f6620636f6e6669726d656420545259', '\x726573756c74206f6620636f6e6669726d656420434f4e4649524d', '2027-01-10 07:00:41.336788+00');
insert into tx_barrier overriding system value values ('cancelled', 'stock', '3', '42', '1714979289123000', '\x726573756c74206f662063616e63656c6c656420545259', '\x726573756c74206f662063616e63656c6c65642043414e43454c', '2027-01-10 07:00:41.382551+00');
insert into tx_barrier overriding system value values ('empty', 'stock', '4', '42', '1714979289123000', null, null, '2027-01-10 07:00:41.419422+00');
insert into tx_barrier overriding system value values ('refused', 'stock', '5', '42', '1714979289123000', '\x736f6c64206f7574', null, '2027-01-10 07:00:41.444689+00');
insert into tx_barrier_mark overriding system value values ('1', '1672628645000000');
