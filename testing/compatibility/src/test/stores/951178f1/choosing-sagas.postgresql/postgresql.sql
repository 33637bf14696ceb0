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
insert into tx_epoch overriding system value values ('east', '7', 'replica group 2', '3.000000000', '1799143366.097141000', '6', '4102444811.419884526');
insert into tx_format overriding system value values ('1', '1');
insert into tx_head overriding system value values ('east', 'list', '1', '0', '4102444807.048153165', '3', '3', '4102444806.957086910', '4102444807.048153165');
insert into tx_head overriding system value values ('east', 'renamed', '1', '0', '4102444807.469082876', '3', '4', '4102444803.978129156', '4102444807.469082876');
insert into tx_head overriding system value values ('east', 'abandoned', '2', '2', '4102444807.942385412', '0', '5', '4102444802.812890956', '4102444807.942385412');
insert into tx_head overriding system value values ('east', 'choosing', '3', '0', '4102447808.137946326', '-2', '5', '4102444808.065041293', '4102444808.174037774');
insert into tx_head overriding system value values ('east', 'moved', '5', '0', '4102704009.294689490', '-2', '7', '4102444808.496819078', '4102444810.010585898');
insert into tx_identity overriding system value values ('east', '8b2a7c3b-31fd-4fbe-90ab-9ebe57a57b22');
insert into tx_log overriding system value values ('east', 'abandoned', '0', '0', 't', null, null, '1', '\x04736167610772656d6f766564000000050100010100000004626f617400000000f48657020c82f4810000000200000004686f6c64010000000000000864656c6976657279310000010000');
insert into tx_log overriding system value values ('east', 'abandoned', '1', '1', 't', '4102531203.505892766', null, '1', '\x0100030400000004686f6c64000000000f0000000864656c697665727900000000f487a8831e274f9e0a00000006237472616365040000000123000000052374696d6500000000f48657031e274f9e');
insert into tx_log overriding system value values ('east', 'renamed', '0', '0', 't', null, null, '1', '\x04736167610472656e74000000010100010100000004666c617400000000f48657033a2b71180000000100000004686f6c6401000000');
insert into tx_log overriding system value values ('east', 'list', '0', '0', 't', null, null, '3', '\x0473616761056f7264657200000003010003140000000473686f7000000003616e6e00000000f48657062f4b7fe900000004000000046c696e654900000000000006616e737765722100000100000000000864656c6976657279310000010001000000047368697002000001000212000000046c696e650003000000046c616d7000000004736f6661000000046465736b15000000046c696e650007000000066c696e652f3001000000000000066c696e652f31010000010000000000066c696e652f32010000010001000000046c696e6549000001000200000006616e737765722100000100030000000864656c69766572793100000100040000000473686970020000010005');
insert into tx_log overriding system value values ('east', 'list', '1', '1', 't', null, null, '3', '\x01000204000000066c696e652f30000000000a00000006237472616365040000000123000000052374696d6500000000f4865707012b3670');
insert into tx_log overriding system value values ('east', 'renamed', '1', '1', 't', null, null, '4', '\x0100030b0000000100000002000100000004686f6c64000000046b65657000000004666c61740001000000046b656570010000001200000005236b657973000100000004686f6c640a00000006237472616365040000000123000000052374696d6500000000f48657071557cb9e');
insert into tx_log overriding system value values ('east', 'abandoned', '2', '5', 't', null, null, '5', '\x0100011800000003626f62000000097469636b657420393000000000f486570734369cf7');
insert into tx_log overriding system value values ('east', 'choosing', '0', '0', 't', null, null, '5', '\x0473616761056f7264657200000003010003140000000473686f700000000363696400000000f4865708037a7d1e00000004000000046c696e654900000000000006616e737765722100000100000000000864656c6976657279310000010001000000047368697002000001000212000000046c696e650003000000046c616d7000000004736f6661000000046465736b15000000046c696e650007000000066c696e652f3001000000000000066c696e652f31010000010000000000066c696e652f32010000010001000000046c696e6549000001000200000006616e737765722100000100030000000864656c69766572793100000100040000000473686970020000010005');
insert into tx_log overriding system value values ('east', 'choosing', '1', '1', 't', null, null, '5', '\x01000204000000066c696e652f30000000000a00000006237472616365040000000123000000052374696d6500000000f486570804f71a20');
insert into tx_log overriding system value values ('east', 'choosing', '2', '1', 't', null, null, '5', '\x01000204000000066c696e652f31000000000a00000006237472616365040000000123000000052374696d6500000000f486570806b766aa');
insert into tx_log overriding system value values ('east', 'choosing', '3', '1', 't', '4102447808.137946326', null, '5', '\x01000604000000066c696e652f32000000000e000000046c696e650104000000046c696e65000000001600000006616e737765720000000e616363657074206465636c696e65000000066578706972650f00000006616e7377657200000000f48662c00838e4d60a00000006237472616365040000000123000000052374696d6500000000f48657080838e4d6');
insert into tx_log overriding system value values ('east', 'moved', '0', '0', 't', null, null, '5', '\x0473616761056f7264657200000003010003140000000473686f700000000364616e00000000f48657081bc1864e00000004000000046c696e654900000000000006616e737765722100000100000000000864656c6976657279310000010001000000047368697002000001000212000000046c696e650003000000046c616d7000000004736f6661000000046465736b15000000046c696e650007000000066c696e652f3001000000000000066c696e652f31010000010000000000066c696e652f32010000010001000000046c696e6549000001000200000006616e737765722100000100030000000864656c69766572793100000100040000000473686970020000010005');
insert into tx_log overriding system value values ('east', 'moved', '1', '1', 't', null, null, '5', '\x01000204000000066c696e652f30000000000a00000006237472616365040000000123000000052374696d6500000000f48657081f4ed79c');
insert into tx_log overriding system value values ('east', 'moved', '2', '1', 't', null, null, '5', '\x01000204000000066c696e652f31000000000a00000006237472616365040000000123000000052374696d6500000000f486570821a96c8d');
insert into tx_log overriding system value values ('east', 'moved', '3', '1', 't', '4102447808.594374596', null, '5', '\x01000604000000066c696e652f32000000000e000000046c696e650104000000046c696e65000000001600000006616e737765720000000e616363657074206465636c696e65000000066578706972650f00000006616e7377657200000000f48662c0236d6fc40a00000006237472616365040000000123000000052374696d6500000000f4865708236d6fc4');
insert into tx_log overriding system value values ('east', 'moved', '4', '1', 't', '4102531209.294689490', null, '6', '\x0100041000000006616e73776572000000137b22616363657074223a2262792064616e227d00000000f4865708313cf67e00000000000000000400000006616e73776572000000137b22616363657074223a2262792064616e227d0f0000000864656c697665727900000000f487a88911909ad20a00000006237472616365040000000123000000052374696d6500000000f486570911909ad2');
insert into tx_log overriding system value values ('east', 'moved', '5', '1', 't', '4102704009.294689490', null, '7', '\x010002170000000864656c697665727900000000f48a4b8911909ad200000003657665000000097469636b65742039310a00000006237472616365040000000123000000052374696d6500000000f4865709394e4ef1');
insert into tx_member overriding system value values ('east', '3', 'shop a4c8cdb8d03dc251', '3.000000000', '3');
insert into tx_signal overriding system value values ('east', 'moved', 'answer#0', '\x0100011000000006616e73776572000000137b22616363657074223a2262792064616e227d00000000f4865708313cf67e0000000000000000', 'f', '4102444818.976785525');
