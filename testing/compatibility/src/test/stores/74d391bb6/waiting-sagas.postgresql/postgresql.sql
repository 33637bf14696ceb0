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
insert into tx_epoch overriding system value values ('east', '3', 'replica group 1', '3.000000000', '1799564479.470498000', '3', '4102444802.099077885');
insert into tx_format overriding system value values ('1', '1');
insert into tx_head overriding system value values ('east', 'signal', '4', '0', '4102447800.173898192', '-1', '2', '4102444800.000000000', '4102444800.179523152');
insert into tx_head overriding system value values ('east', 'timer', '4', '0', '4102447800.473519530', '-1', '2', '4102444800.355155069', '4102444800.478164956');
insert into tx_head overriding system value values ('east', 'reply', '6', '0', '4102447801.154104910', '-1', '3', '4102444800.619333448', '4102444801.160348537');
insert into tx_head overriding system value values ('east', 'early', '4', '0', '4102444801.522994320', '2', '3', '4102444801.428653174', '4102444801.522994320');
insert into tx_identity overriding system value values ('east', '2d4a0beb-1b02-47d2-bb75-43495044c72f');
insert into tx_log overriding system value values ('east', 'signal', '0', '0', 't', null, null, '2', '\x047361676107617070726f76650000000401000301000000067369676e616c00000000f48657000000000000000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d0002000000087369676e616c2d31000000087369676e616c2d320a0000001923746167730a637573746f6d65723d666f722d7369676e616c04000000012300000001230000000000000028ff544701');
insert into tx_log overriding system value values ('east', 'signal', '1', '1', 't', null, null, '2', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f4865700049da354');
insert into tx_log overriding system value values ('east', 'signal', '2', '1', 't', '4102444800.107241852', null, '2', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f48657000664617c0a00000006237472616365040000000123000000052374696d6500000000f486570006551f3c');
insert into tx_log overriding system value values ('east', 'signal', '3', '1', 't', null, null, '2', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f486570008e142d5');
insert into tx_log overriding system value values ('east', 'signal', '4', '1', 't', '4102447800.173898192', null, '2', '\x0100040400000005636865636b000000000e0000000574696d6572000f00000008617070726f76616c00000000f48662b80a5d79d00a00000006237472616365040000000123000000052374696d6500000000f48657000a5d79d0');
insert into tx_log overriding system value values ('east', 'timer', '0', '0', 't', null, null, '2', '\x047361676107617070726f766500000004010003010000000574696d657200000000f4865700144d883e00000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d00020000000774696d65722d310000000774696d65722d320a0000001823746167730a637573746f6d65723d666f722d74696d657204000000012300000001230000000000000027ff544701');
insert into tx_log overriding system value values ('east', 'timer', '1', '1', 't', null, null, '2', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f4865700152b3c7d');
insert into tx_log overriding system value values ('east', 'timer', '2', '1', 't', '4102444800.369976579', null, '2', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f4865700160d65030a00000006237472616365040000000123000000052374696d6500000000f486570015fe22c3');
insert into tx_log overriding system value values ('east', 'timer', '3', '1', 't', null, null, '2', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f48657001b09507e');
insert into tx_log overriding system value values ('east', 'timer', '4', '1', 't', '4102447800.473519530', null, '2', '\x0100040400000005636865636b000000000e0000000574696d6572010f0000000574696d657200000000f48662b81c3955aa0a00000006237472616365040000000123000000052374696d6500000000f48657001c3955aa');
insert into tx_log overriding system value values ('east', 'reply', '0', '0', 't', null, null, '2', '\x047361676107617070726f76650000000401000301000000057265706c7900000000f486570023c031cb00000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d0002000000077265706c792d31000000077265706c792d320a0000001823746167730a637573746f6d65723d666f722d7265706c7904000000012300000001230000000000000027ff544701');
insert into tx_log overriding system value values ('east', 'reply', '1', '1', 't', null, null, '2', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f486570024ea4748');
insert into tx_log overriding system value values ('east', 'reply', '2', '1', 't', '4102444800.626912070', null, '2', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f4865700255deb460a00000006237472616365040000000123000000052374696d6500000000f4865700254ea906');
insert into tx_log overriding system value values ('east', 'reply', '3', '1', 't', null, null, '2', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f4865700287456ef');
insert into tx_log overriding system value values ('east', 'reply', '4', '1', 't', '4102447800.692911049', null, '2', '\x0100040400000005636865636b000000000e0000000574696d6572000f00000008617070726f76616c00000000f48662b8294cfbc90a00000006237472616365040000000123000000052374696d6500000000f4865700294cfbc9');
insert into tx_log overriding system value values ('east', 'reply', '5', '1', 't', null, null, '3', '\x0100031000000008617070726f76616c00000006627920616e6e00000000f4865700337d53d200000000000000000400000008617070726f76616c00000006627920616e6e0a00000006237472616365040000000123000000052374696d6500000000f4865701076acbd7');
insert into tx_log overriding system value values ('east', 'reply', '6', '1', 't', '4102447801.154104910', null, '3', '\x0100020f000000077061796d656e7400000000f48662b9092f744e0a00000006237472616365040000000123000000052374696d6500000000f4865701092f744e');
insert into tx_log overriding system value values ('east', 'early', '0', '0', 't', null, null, '3', '\x047361676107617070726f76650000000401000301000000056561726c7900000000f486570119679e0500000008000000066974656d2f3001000000000000066974656d2f31010000010000000000046974656d41000001000100000006636f75706f6e21000001000200000005636865636b0100000100030000000574696d657239000001000400000008617070726f76616c210000010005000000077061796d656e7412000001000612000000046974656d0002000000076561726c792d31000000076561726c792d320a0000001823746167730a637573746f6d65723d666f722d6561726c7904000000012300000001230000000000000027ff544701');
insert into tx_log overriding system value values ('east', 'early', '1', '1', 't', null, null, '3', '\x01000204000000066974656d2f30000000000a00000006237472616365040000000123000000052374696d6500000000f486570119a3b190');
insert into tx_log overriding system value values ('east', 'early', '2', '1', 't', '4102444801.436347097', null, '3', '\x01000404000000066974656d2f310000000004000000046974656d000000000f00000006636f75706f6e00000000f48657011a0220d90a00000006237472616365040000000123000000052374696d6500000000f486570119f2de99');
insert into tx_log overriding system value values ('east', 'early', '3', '1', 't', null, null, '3', '\x0100031100000006636f75706f6e0400000006636f75706f6e000000096e6f20636f75706f6e0a00000006237472616365040000000123000000052374696d6500000000f48657011b3b45e2');
insert into tx_log overriding system value values ('east', 'early', '4', '1', 't', null, null, '3', '\x0100021000000008617070726f76616c00000006627920626f6200000000f48657011bb6097700000000000000000a00000006237472616365040000000123000000052374696d6500000000f48657011f1f3b7d');
insert into tx_member overriding system value values ('east', '2', 'shop ba0d90e4f49286cf', '3.000000000', '2');
insert into tx_signal overriding system value values ('east', 'signal', 'coupon#0', '\x', 'f', '4102444800.120838958');
insert into tx_signal overriding system value values ('east', 'timer', 'coupon#0', '\x', 'f', '4102444800.404392597');
insert into tx_signal overriding system value values ('east', 'reply', 'coupon#0', '\x', 'f', '4102444800.642929105');
insert into tx_signal overriding system value values ('east', 'reply', 'approval#0', '\x0100011000000008617070726f76616c00000006627920616e6e00000000f4865700337d53d20000000000000000', 'f', '4102444810.931786121');
insert into tx_signal overriding system value values ('east', 'early', 'coupon#0', '\x', 'f', '4102444801.442645029');
insert into tx_signal overriding system value values ('east', 'early', 'approval#0', '\x0100011000000008617070726f76616c00000006627920626f6200000000f48657011bb609770000000000000000', 'f', '4102444811.490517765');
insert into tx_tag overriding system value values ('east', 'signal', 'customer', 'for-signal');
insert into tx_tag overriding system value values ('east', 'timer', 'customer', 'for-timer');
insert into tx_tag overriding system value values ('east', 'reply', 'customer', 'for-reply');
insert into tx_tag overriding system value values ('east', 'early', 'customer', 'for-early');
