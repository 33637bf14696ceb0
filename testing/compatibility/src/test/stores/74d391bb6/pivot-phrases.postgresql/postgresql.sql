create table if not exists tx_epoch (
  shard varchar(64) collate "C" not null,
  number bigint not null,
  owner varchar(128) not null,
  lease numeric(28, 9) not null,
  expires numeric(28, 9) not null,
  renewals bigint not null,
  clock numeric(28, 9) not null,
  primary key (shard)
);
create table if not exists tx_head (
  shard varchar(64) collate "C" not null,
  tx varchar(128) collate "C" not null,
  seq integer not null,
  status smallint not null,
  due numeric(28, 9) not null,
  held bigint not null,
  epoch bigint not null,
  started numeric(28, 9) not null,
  changed numeric(28, 9) not null,
  primary key (shard, tx)
);
do 'begin if not exists (select from pg_index join pg_class on oid = indexrelid
    where indrelid = ''tx_head''::regclass and relname = ''tx_head_due'') then
  create index if not exists tx_head_due on tx_head (shard, due, tx) where status = 0; end if; end';
do 'begin if not exists (select from pg_index join pg_class on oid = indexrelid
    where indrelid = ''tx_head''::regclass and relname = ''tx_head_live'') then
  create index if not exists tx_head_live on tx_head (shard, tx) where status <> 2; end if; end';
do 'begin if not exists (select from pg_index join pg_class on oid = indexrelid
    where indrelid = ''tx_head''::regclass and relname = ''tx_head_ended'') then
  create index if not exists tx_head_ended on tx_head (shard, changed) where status = 2; end if; end';
create table if not exists tx_log (
  shard varchar(64) collate "C" not null,
  tx varchar(128) collate "C" not null,
  seq integer not null,
  kind smallint not null,
  forced boolean not null,
  due numeric(28, 9),
  locks text,
  epoch bigint not null,
  body bytea not null,
  primary key (shard, tx, seq)
);
create table if not exists tx_lock (
  shard varchar(64) collate "C" not null,
  name text collate "C" not null,
  tx varchar(128) collate "C" not null,
  primary key (shard, name)
);
do 'begin if not exists (select from pg_index join pg_class on oid = indexrelid
    where indrelid = ''tx_lock''::regclass and relname = ''tx_lock_tx'') then
  create index if not exists tx_lock_tx on tx_lock (shard, tx); end if; end';
create table if not exists tx_format (
  id smallint not null,
  version integer not null,
  primary key (id)
);
create table if not exists tx_member (
  shard varchar(64) collate "C" not null,
  number bigint not null,
  owner varchar(128) not null,
  lease numeric(28, 9) not null,
  renewals bigint not null,
  primary key (shard, number)
);
create table if not exists tx_inbox (
  shard varchar(64) collate "C" not null,
  sender bigint not null,
  id bigint not null,
  tx varchar(128) collate "C" not null,
  request bytea not null,
  response bytea,
  primary key (shard, sender, id),
  foreign key (shard, sender) references tx_member (shard, number) on delete cascade
);
create table if not exists tx_identity (
  shard varchar(64) collate "C" not null,
  id varchar(36) not null,
  primary key (shard)
);
create table if not exists tx_signal (
  shard varchar(64) collate "C" not null,
  tx varchar(128) collate "C" not null,
  slot varchar(128) collate "C" not null,
  body bytea not null,
  pending boolean not null,
  due numeric(28, 9) not null,
  primary key (shard, tx, slot),
  foreign key (shard, tx) references tx_head (shard, tx) on delete cascade
);
do 'begin if not exists (select from pg_index join pg_class on oid = indexrelid
    where indrelid = ''tx_signal''::regclass and relname = ''tx_signal_due'') then
  create index if not exists tx_signal_due on tx_signal (shard, due) where pending; end if; end';
create table if not exists tx_tag (
  shard varchar(64) collate "C" not null,
  tx varchar(128) collate "C" not null,
  tag_name varchar(64) collate "C" not null,
  tag_value text collate "C" not null,
  primary key (shard, tx, tag_name),
  foreign key (shard, tx) references tx_head (shard, tx) on delete cascade
);
do 'begin if not exists (select from pg_index join pg_class on oid = indexrelid
    where indrelid = ''tx_tag''::regclass and relname = ''tx_tag_value'') then
  create index if not exists tx_tag_value on tx_tag (shard, tag_name, tag_value, tx collate "POSIX")
    where tag_value <> ''''; end if; end';
do 'begin if pg_relation_size(''tx_head'') <= 8388608 and not exists (select from pg_index join pg_class on oid = indexrelid
    where indrelid = ''tx_head''::regclass and relname = ''tx_head_parked'') then
  create index if not exists tx_head_parked on tx_head (shard, tx) where status = 1; end if; end';
do 'begin if exists (select from pg_index join pg_class on oid = indexrelid
    where indrelid = ''tx_head''::regclass and relname = ''tx_head_unowned'') then
  return; elsif pg_relation_size(''tx_head'') > 8388608 then
  raise warning ''tx_head_unowned not created on a large log: call JdbcTransactionLog.createPollingIndex''; else
  create index if not exists tx_head_unowned on tx_head (shard, due, tx)
    where status + 0 = 0 and held <= 0; end if; end';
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
insert into tx_epoch overriding system value values ('east', '1', 'shop', '300.000000000', '1799564734.914065000', '0', '4102444801.656914105');
insert into tx_format overriding system value values ('1', '1');
insert into tx_head overriding system value values ('east', 'commit', '1', '0', '4102446529.624761086', '0', '1', '4102444800.000000000', '4102444800.335779317');
insert into tx_head overriding system value values ('east', 'payout', '1', '1', '4102444800.405197295', '1', '1', '4102444800.387714608', '4102444800.405197295');
insert into tx_head overriding system value values ('east', 'job', '3', '0', '4102447800.521956323', '0', '1', '4102444800.000000000', '4102444800.543702221');
insert into tx_head overriding system value values ('east', 'last', '0', '0', '4102444800.567963968', '1', '1', '4102444800.567963968', '4102444800.567963968');
insert into tx_identity overriding system value values ('east', 'bcf5df17-25f6-42c4-a7ae-69b1fac225dc');
insert into tx_log overriding system value values ('east', 'job', '0', '0', 't', null, null, '1', '\x0473616761056f726465720000000101000101000000036a6f6200000000f486570000000000000000010000000370617902000000');
insert into tx_log overriding system value values ('east', 'job', '1', '1', 'f', '4102447457.250000000', null, '1', '\x0100030a00000006237472616365040000000370617900000008236170706c6965640000000000000000000000000300000003706179010000000100000000f48661610ee6b28000000017746865206d61696c2073657276657220697320646f776e0a00000006237472616365040000000123000000052374696d6500000000f486570000000000');
insert into tx_log overriding system value values ('east', 'commit', '0', '0', 't', null, null, '1', '\x0473616761056f72646572000000010100010100000006636f6d6d697400000000f486570000000000000000010000000370617902000000');
insert into tx_log overriding system value values ('east', 'commit', '1', '1', 'f', '4102446529.624761086', null, '1', '\x0100030a00000006237472616365040000000370617900000008236170706c6965640000000000000000000000000300000003706179010000000100000000f4865dc1253d18fe00000050434f4d4d495420676f74206e6f20616e737765723a20464154414c3a207465726d696e6174696e6720636f6e6e656374696f6e2064756520746f2061646d696e6973747261746f7220636f6d6d616e640a00000006237472616365040000000123000000052374696d6500000000f486570011fc823e');
insert into tx_log overriding system value values ('east', 'payout', '0', '0', 't', null, null, '1', '\x0473616761067061796f75740000000101000201000000067061796f757400000000f486570015ef27bd00000001000000037061790200000019000000037061790100000000f486570015ef27bd');
insert into tx_log overriding system value values ('east', 'payout', '1', '3', 't', null, null, '1', '\x010002080000000370617901000000010000006172656a6563746564206265666f7265206974207761732073656e743a20746865206c6f6f6b7570206661696c65643a206a6176612e6c616e672e496c6c6567616c5374617465457863657074696f6e3a207468652062616e6b20697320646f776e0a00000006237472616365040000000123000000052374696d6500000000f486570017d0cdf6');
insert into tx_log overriding system value values ('east', 'job', '2', '4', 't', null, null, '1', '\x0100020a000000037061790100000003616e6e000000097469636b657420383800000000f48657001e5a16aa0a00000006237472616365040000000123000000052374696d6500000000f48657001e5a16aa');
insert into tx_log overriding system value values ('east', 'job', '3', '1', 'f', '4102447800.521956323', null, '1', '\x0100020300000003706179010000000000000000f48662b81f1c6be3000000247374696c6c20696e2070726f677265737320626568696e642074686520626172726965720a00000006237472616365040000000123000000052374696d6500000000f48657001f1c6be3');
insert into tx_log overriding system value values ('east', 'last', '0', '0', 't', null, null, '1', '\x0473616761056f726465720000000101000101000000046c61737400000000f486570021d104b0000000010000000370617902000000');
