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
insert into tx_epoch overriding system value values ('east', '3', 'replica group 1', '3.000000000', '1799422527.278254000', '3', '4102444801.552064680');
insert into tx_format overriding system value values ('1', '1');
insert into tx_head overriding system value values ('east', 'signal', '4', '0', '4102447800.068785868', '-1', '2', '4102444800.000000000', '4102444800.069583161');
insert into tx_head overriding system value values ('east', 'timer', '4', '0', '4102447800.149452878', '-1', '2', '4102444800.117831043', '4102444800.150284596');
insert into tx_head overriding system value values ('east', 'reply', '6', '0', '4102447800.667467590', '-1', '3', '4102444800.361207142', '4102444800.669132617');
insert into tx_head overriding system value values ('east', 'early', '4', '0', '4102444800.937158307', '2', '3', '4102444800.894690501', '4102444800.937158307');
insert into tx_identity overriding system value values ('east', '735f32c2-5844-4524-91c8-6594a8943dea');
insert into tx_log overriding system value values ('east', 'signal', '0', '0', 't', null, null, '2', '\x047361676107617070726f76650000000401000301000000067369676e616c00000000f48657000000000000000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d0002000000087369676e616c2d31000000087369676e616c2d320a0000001923746167730a637573746f6d65723d666f722d7369676e616c04000000012300000001230000000000000028ff544701');
insert into tx_log overriding system value values ('east', 'signal', '1', '1', 't', null, null, '2', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f486570000000000');
insert into tx_log overriding system value values ('east', 'signal', '2', '1', 't', '4102444800.001000000', null, '2', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f4865700000f42400a00000006237472616365040000000123000000052374696d6500000000f486570000000000');
insert into tx_log overriding system value values ('east', 'signal', '3', '1', 't', null, null, '2', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f486570002235dd4');
insert into tx_log overriding system value values ('east', 'signal', '4', '1', 't', '4102447800.068785868', null, '2', '\x0100040400000005636865636b000000000e0000000574696d6572000f00000008617070726f76616c00000000f48662b8041996cc0a00000006237472616365040000000123000000052374696d6500000000f4865700041996cc');
insert into tx_log overriding system value values ('east', 'timer', '0', '0', 't', null, null, '2', '\x047361676107617070726f766500000004010003010000000574696d657200000000f486570006f3dba300000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d00020000000774696d65722d310000000774696d65722d320a0000001823746167730a637573746f6d65723d666f722d74696d657204000000012300000001230000000000000027ff544701');
insert into tx_log overriding system value values ('east', 'timer', '1', '1', 't', null, null, '2', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f48657000775ffb3');
insert into tx_log overriding system value values ('east', 'timer', '2', '1', 't', '4102444800.137022980', null, '2', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f4865700082ace040a00000006237472616365040000000123000000052374696d6500000000f4865700081b8bc4');
insert into tx_log overriding system value values ('east', 'timer', '3', '1', 't', null, null, '2', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f48657000867cb66');
insert into tx_log overriding system value values ('east', 'timer', '4', '1', 't', '4102447800.149452878', null, '2', '\x0100040400000005636865636b000000000e0000000574696d6572010f0000000574696d657200000000f48662b808e8784e0a00000006237472616365040000000123000000052374696d6500000000f486570008e8784e');
insert into tx_log overriding system value values ('east', 'reply', '0', '0', 't', null, null, '2', '\x047361676107617070726f76650000000401000301000000057265706c7900000000f4865700150482a500000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d0002000000077265706c792d31000000077265706c792d320a0000001823746167730a637573746f6d65723d666f722d7265706c7904000000012300000001230000000000000027ff544701');
insert into tx_log overriding system value values ('east', 'reply', '1', '1', 't', null, null, '2', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f486570015879566');
insert into tx_log overriding system value values ('east', 'reply', '2', '1', 't', '4102444800.362207142', null, '2', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f48657001596d7a60a00000006237472616365040000000123000000052374696d6500000000f486570015879566');
insert into tx_log overriding system value values ('east', 'reply', '3', '1', 't', null, null, '2', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f4865700166725f4');
insert into tx_log overriding system value values ('east', 'reply', '4', '1', 't', '4102447800.382374929', null, '2', '\x0100040400000005636865636b000000000e0000000574696d6572000f00000008617070726f76616c00000000f48662b816ca94110a00000006237472616365040000000123000000052374696d6500000000f486570016ca9411');
insert into tx_log overriding system value values ('east', 'reply', '5', '1', 't', null, null, '3', '\x0100031000000008617070726f76616c00000006627920616e6e00000000f486570021ffbd3b00000000000000000400000008617070726f76616c00000006627920616e6e0a00000006237472616365040000000123000000052374696d6500000000f486570027090e6b');
insert into tx_log overriding system value values ('east', 'reply', '6', '1', 't', '4102447800.667467590', null, '3', '\x0100020f000000077061796d656e7400000000f48662b827c8bf460a00000006237472616365040000000123000000052374696d6500000000f486570027c8bf46');
insert into tx_log overriding system value values ('east', 'early', '0', '0', 't', null, null, '3', '\x047361676107617070726f76650000000401000301000000056561726c7900000000f486570034de5a5b00000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d0002000000076561726c792d31000000076561726c792d320a0000001823746167730a637573746f6d65723d666f722d6561726c7904000000012300000001230000000000000027ff544701');
insert into tx_log overriding system value values ('east', 'early', '1', '1', 't', null, null, '3', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f48657003553e4c5');
insert into tx_log overriding system value values ('east', 'early', '2', '1', 't', '4102444800.895690501', null, '3', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f4865700356327050a00000006237472616365040000000123000000052374696d6500000000f48657003553e4c5');
insert into tx_log overriding system value values ('east', 'early', '3', '1', 't', null, null, '3', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f48657003610855b');
insert into tx_log overriding system value values ('east', 'early', '4', '1', 't', null, null, '3', '\x0100021000000008617070726f76616c00000006627920626f6200000000f48657003652be0000000000000000000a00000006237472616365040000000123000000052374696d6500000000f486570037cc5548');
insert into tx_member overriding system value values ('east', '2', 'shop bd45cae05a5da950', '3.000000000', '1');
insert into tx_signal overriding system value values ('east', 'signal', 'coupon#0', '\x', 'f', '4102444800.004767724');
insert into tx_signal overriding system value values ('east', 'timer', 'coupon#0', '\x', 'f', '4102444800.137919552');
insert into tx_signal overriding system value values ('east', 'reply', 'coupon#0', '\x', 'f', '4102444800.362813677');
insert into tx_signal overriding system value values ('east', 'reply', 'approval#0', '\x0100011000000008617070726f76616c00000006627920616e6e00000000f486570021ffbd3b0000000000000000', 'f', '4102444810.575694685');
insert into tx_signal overriding system value values ('east', 'early', 'coupon#0', '\x', 'f', '4102444800.896156054');
insert into tx_signal overriding system value values ('east', 'early', 'approval#0', '\x0100011000000008617070726f76616c00000006627920626f6200000000f48657003652be000000000000000000', 'f', '4102444810.922622827');
insert into tx_tag overriding system value values ('east', 'signal', 'customer', 'for-signal');
insert into tx_tag overriding system value values ('east', 'timer', 'customer', 'for-timer');
insert into tx_tag overriding system value values ('east', 'reply', 'customer', 'for-reply');
insert into tx_tag overriding system value values ('east', 'early', 'customer', 'for-early');
