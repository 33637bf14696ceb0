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
insert into tx_epoch overriding system value values ('east', '3', 'replica group 1', '3.000000000', '1799143317.117076000', '4', '4102444805.089049389');
insert into tx_format overriding system value values ('1', '1');
insert into tx_head overriding system value values ('east', 'signal', '4', '0', '4102447801.644424776', '-1', '2', '4102444801.232109563', '4102444801.646305292');
insert into tx_head overriding system value values ('east', 'timer', '4', '0', '4102447802.114438717', '-1', '2', '4102444801.938219615', '4102444802.123011275');
insert into tx_head overriding system value values ('east', 'reply', '6', '0', '4102447803.734906263', '-1', '3', '4102444802.485931410', '4102444803.751462159');
insert into tx_head overriding system value values ('east', 'early', '4', '0', '4102444804.281034212', '2', '3', '4102444803.943458788', '4102444804.281034212');
insert into tx_identity overriding system value values ('east', '9f12f8b2-50bb-4db2-b822-96025a428eeb');
insert into tx_log overriding system value values ('east', 'signal', '0', '0', 't', null, null, '2', '\x047361676107617070726f76650000000401000301000000067369676e616c00000000f486570038890db900000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d0002000000087369676e616c2d31000000087369676e616c2d320a0000001923746167730a637573746f6d65723d666f722d7369676e616c04000000012300000001230000000000000028ff544701');
insert into tx_log overriding system value values ('east', 'signal', '1', '1', 't', null, null, '2', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f48657011d73ce87');
insert into tx_log overriding system value values ('east', 'signal', '2', '1', 't', '4102444801.529395911', null, '2', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f48657011f8df0c70a00000006237472616365040000000123000000052374696d6500000000f48657011f7eae87');
insert into tx_log overriding system value values ('east', 'signal', '3', '1', 't', null, null, '2', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f486570123b2236d');
insert into tx_log overriding system value values ('east', 'signal', '4', '1', 't', '4102447801.644424776', null, '2', '\x0100040400000005636865636b000000000e0000000574696d6572000f00000008617070726f76616c00000000f48662b9266924480a00000006237472616365040000000123000000052374696d6500000000f486570126692448');
insert into tx_log overriding system value values ('east', 'timer', '0', '0', 't', null, null, '2', '\x047361676107617070726f766500000004010003010000000574696d657200000000f486570137ec185f00000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d00020000000774696d65722d310000000774696d65722d320a0000001823746167730a637573746f6d65723d666f722d74696d657204000000012300000001230000000000000027ff544701');
insert into tx_log overriding system value values ('east', 'timer', '1', '1', 't', null, null, '2', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f48657013969fa6b');
insert into tx_log overriding system value values ('east', 'timer', '2', '1', 't', '4102444802.001635994', null, '2', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f48657020018f69a0a00000006237472616365040000000123000000052374696d6500000000f48657020009b45a');
insert into tx_log overriding system value values ('east', 'timer', '3', '1', 't', null, null, '2', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f486570204fe40ac');
insert into tx_log overriding system value values ('east', 'timer', '4', '1', 't', '4102447802.114438717', null, '2', '\x0100040400000005636865636b000000000e0000000574696d6572010f0000000574696d657200000000f48662ba06d2323d0a00000006237472616365040000000123000000052374696d6500000000f486570206d2323d');
insert into tx_log overriding system value values ('east', 'reply', '0', '0', 't', null, null, '2', '\x047361676107617070726f76650000000401000301000000057265706c7900000000f48657021b9ae73900000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d0002000000077265706c792d31000000077265706c792d320a0000001823746167730a637573746f6d65723d666f722d7265706c7904000000012300000001230000000000000027ff544701');
insert into tx_log overriding system value values ('east', 'reply', '1', '1', 't', null, null, '2', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f486570220f88f41');
insert into tx_log overriding system value values ('east', 'reply', '2', '1', 't', '4102444802.592650550', null, '2', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f4865702235321360a00000006237472616365040000000123000000052374696d6500000000f48657022343def6');
insert into tx_log overriding system value values ('east', 'reply', '3', '1', 't', null, null, '2', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f48657022a61dc01');
insert into tx_log overriding system value values ('east', 'reply', '4', '1', 't', '4102447802.745462187', null, '2', '\x0100040400000005636865636b000000000e0000000574696d6572000f00000008617070726f76616c00000000f48662ba2c6ed9ab0a00000006237472616365040000000123000000052374696d6500000000f48657022c6ed9ab');
insert into tx_log overriding system value values ('east', 'reply', '5', '1', 't', null, null, '3', '\x0100031000000008617070726f76616c00000006627920616e6e00000000f486570301bc4a5c00000000000000000400000008617070726f76616c00000006627920616e6e0a00000006237472616365040000000123000000052374696d6500000000f4865703235a5879');
insert into tx_log overriding system value values ('east', 'reply', '6', '1', 't', '4102447803.734906263', null, '3', '\x0100020f000000077061796d656e7400000000f48662bb2bcdc7970a00000006237472616365040000000123000000052374696d6500000000f48657032bcdc797');
insert into tx_log overriding system value values ('east', 'early', '0', '0', 't', null, null, '3', '\x047361676107617070726f76650000000401000301000000056561726c7900000000f4865703383c09e400000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d0002000000076561726c792d31000000076561726c792d320a0000001823746167730a637573746f6d65723d666f722d6561726c7904000000012300000001230000000000000027ff544701');
insert into tx_log overriding system value values ('east', 'early', '1', '1', 't', null, null, '3', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f48657033a61442c');
insert into tx_log overriding system value values ('east', 'early', '2', '1', 't', '4102444804.006444178', null, '3', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f4865704006254920a00000006237472616365040000000123000000052374696d6500000000f486570400531252');
insert into tx_log overriding system value values ('east', 'early', '3', '1', 't', null, null, '3', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f4865704054ea7e2');
insert into tx_log overriding system value values ('east', 'early', '4', '1', 't', null, null, '3', '\x0100021000000008617070726f76616c00000006627920626f6200000000f48657040cbd03d900000000000000000a00000006237472616365040000000123000000052374696d6500000000f4865704109e73b7');
insert into tx_member overriding system value values ('east', '2', 'shop 9f6f0fdf6f96b442', '3.000000000', '3');
insert into tx_signal overriding system value values ('east', 'signal', 'coupon#0', '\x', 'f', '4102444801.549733271');
insert into tx_signal overriding system value values ('east', 'timer', 'coupon#0', '\x', 'f', '4102444802.046577020');
insert into tx_signal overriding system value values ('east', 'reply', 'coupon#0', '\x', 'f', '4102444802.634521585');
insert into tx_signal overriding system value values ('east', 'reply', 'approval#0', '\x0100011000000008617070726f76616c00000006627920616e6e00000000f486570301bc4a5c0000000000000000', 'f', '4102444813.157257687');
insert into tx_signal overriding system value values ('east', 'early', 'coupon#0', '\x', 'f', '4102444804.039082946');
insert into tx_signal overriding system value values ('east', 'early', 'approval#0', '\x0100011000000008617070726f76616c00000006627920626f6200000000f48657040cbd03d90000000000000000', 'f', '4102444814.233589412');
insert into tx_tag overriding system value values ('east', 'signal', 'customer', 'for-signal');
insert into tx_tag overriding system value values ('east', 'timer', 'customer', 'for-timer');
insert into tx_tag overriding system value values ('east', 'reply', 'customer', 'for-reply');
insert into tx_tag overriding system value values ('east', 'early', 'customer', 'for-early');
