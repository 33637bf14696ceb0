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
insert into tx_epoch overriding system value values ('east', '1', 'shop', '300.000000000', '1799564759.510690000', '0', '4102444801.535728743');
insert into tx_format overriding system value values ('1', '1');
insert into tx_head overriding system value values ('east', 'done', '3', '2', '4102444800.000000000', '1', '1', '4102444800.000000000', '4102444800.000000000');
insert into tx_head overriding system value values ('east', 'undone', '1', '2', '4102444800.000000000', '1', '1', '4102444800.000000000', '4102444800.000000000');
insert into tx_head overriding system value values ('east', 'parked', '3', '1', '4102444800.021060857', '1', '1', '4102444800.000000000', '4102444800.021060857');
insert into tx_head overriding system value values ('east', 'resolved', '4', '2', '4102444800.200386648', '1', '1', '4102444800.046581000', '4102444800.200386648');
insert into tx_head overriding system value values ('east', 'confirming', '1', '0', '4102444800.247774276', '1', '1', '4102444800.218077585', '4102444800.247774276');
insert into tx_head overriding system value values ('east', 'trying', '0', '0', '4102444800.303082872', '1', '1', '4102444800.303082872', '4102444800.303082872');
insert into tx_identity overriding system value values ('east', 'f13e3898-97f0-4d08-8113-e809db6b3c36');
insert into tx_log overriding system value values ('east', 'done', '0', '0', 'f', null, null, '1', '\x037463630b7472616e73616374696f6e0000000101000101000000120100010000000000000bb80000000000000000000000f486570000000000');
insert into tx_log overriding system value values ('east', 'done', '1', '1', 't', null, null, '1', '\x0100010200010000000573746f636b0000000573746f636b000000046c616d70');
insert into tx_log overriding system value values ('east', 'done', '2', '2', 't', null, null, '1', '\x0100010301000000000000001556776974682072656365697074206f66206c616d7000010000000573746f636b0000000f72656365697074206f66206c616d700000');
insert into tx_log overriding system value values ('east', 'done', '3', '5', 'f', null, null, '1', '\x01000109');
insert into tx_log overriding system value values ('east', 'undone', '0', '0', 't', null, null, '1', '\x037463630b7472616e73616374696f6e00000001010001010000002f0101010000000000000bb80000000000010000000573746f636b0000000573746f636b00000007726566757365640000000000f486570000000000');
insert into tx_log overriding system value values ('east', 'undone', '1', '5', 'f', null, null, '1', '\x01000203000000001773746f636b20726566757365643a20736f6c64206f7574000000000000000009');
insert into tx_log overriding system value values ('east', 'parked', '0', '0', 't', null, null, '1', '\x037463630b7472616e73616374696f6e00000001010001010000002f0101010000000000000bb80000000000010000000573746f636b0000000573746f636b000000076661696c696e670000000000f486570000000000');
insert into tx_log overriding system value values ('east', 'parked', '1', '2', 't', null, null, '1', '\x0100010301000000000000000000010000000573746f636b0000001272656365697074206f66206661696c696e670000');
insert into tx_log overriding system value values ('east', 'parked', '2', '1', 'f', '4102444800.000755930', null, '1', '\x010001040000000573746f636b0000000100000000f4865700000b88da0000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65');
insert into tx_log overriding system value values ('east', 'parked', '3', '3', 't', null, null, '1', '\x010001060000000573746f636b02000000020000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65');
insert into tx_log overriding system value values ('east', 'resolved', '0', '0', 't', null, null, '1', '\x037463630b7472616e73616374696f6e00000001010001010000002f0101010000000000000bb80000000000010000000573746f636b0000000573746f636b000000076661696c696e670000000000f4865700026ae774');
insert into tx_log overriding system value values ('east', 'resolved', '1', '2', 't', null, null, '1', '\x0100010301000000000000000000010000000573746f636b0000001272656365697074206f66206661696c696e670000');
insert into tx_log overriding system value values ('east', 'resolved', '2', '1', 'f', '4102444800.060829967', null, '1', '\x010001040000000573746f636b0000000100000000f486570003a0310f0000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65');
insert into tx_log overriding system value values ('east', 'resolved', '3', '3', 't', null, null, '1', '\x010001060000000573746f636b02000000020000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65');
insert into tx_log overriding system value values ('east', 'resolved', '4', '5', 't', null, null, '1', '\x010002080000000573746f636b0200000003616e6e000000097469636b657420383800000000f48657000a9c8f1c09');
insert into tx_log overriding system value values ('east', 'confirming', '0', '0', 't', null, null, '1', '\x037463630b7472616e73616374696f6e0000000101000101000000340101010000000000000bb80000000000010000000573746f636b0000000573746f636b0000000c736c6f772d636f6e6669726d0000000000f48657000cc0da6a');
insert into tx_log overriding system value values ('east', 'confirming', '1', '2', 't', null, null, '1', '\x0100010301000000000000000000010000000573746f636b0000001772656365697074206f6620736c6f772d636f6e6669726d0000');
insert into tx_log overriding system value values ('east', 'trying', '0', '0', 't', null, null, '1', '\x037463630b7472616e73616374696f6e0000000101000101000000490101010000000000000bb8000000000002000000046c6566740000000573746f636b000000046465736b0000000572696768740000000573746f636b00000008736c6f772d7472790000000000f48657001206153f');
