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
insert into tx_epoch overriding system value values ('east', '2', 'shop', '300.000000000', '1799564752.991048000', '0', '4102444802.620522093');
insert into tx_format overriding system value values ('1', '1');
insert into tx_head overriding system value values ('east', 'migrated', '8', '1', '4102444800.966563110', '2', '2', '4102444800.027926085', '4102444800.966563110');
insert into tx_head overriding system value values ('east', 'done', '3', '2', '4102444801.093372372', '2', '2', '4102444801.045011663', '4102444801.093372372');
insert into tx_head overriding system value values ('east', 'undone', '3', '2', '4102444801.174414730', '2', '2', '4102444801.107322707', '4102444801.174414730');
insert into tx_head overriding system value values ('east', 'hazard', '3', '1', '4102444801.239629009', '2', '2', '4102444801.209138412', '4102444801.239629009');
insert into tx_head overriding system value values ('east', 'backward', '2', '0', '4102444801.275289294', '2', '2', '4102444801.256768344', '4102444801.275289294');
insert into tx_head overriding system value values ('east', 'forward', '1', '0', '4102444801.301731823', '2', '2', '4102444801.295628348', '4102444801.301731823');
insert into tx_identity overriding system value values ('east', '3ca272b9-e008-4360-8595-3d631342b593');
insert into tx_lock overriding system value values ('east', 'sofa', 'migrated');
insert into tx_lock overriding system value values ('east', 'vase', 'hazard');
insert into tx_lock overriding system value values ('east', 'rug', 'backward');
insert into tx_lock overriding system value values ('east', 'bed', 'forward');
insert into tx_log overriding system value values ('east', 'migrated', '0', '0', 't', null, 'sofa', '1', '\x0473616761056f7264657200000002010002010000001a7b22736b75223a22736f6661222c2263656e7473223a3130307d00000000f4865700000000000100000000f48662b800000000000003000000077265736572766501010000000000066368617267650200000100000000000473686970030000010001020000000772657365727665');
insert into tx_log overriding system value values ('east', 'migrated', '1', '1', 't', null, null, '1', '\x010002040000000772657365727665000000257b227368656c66223a227368656c66206f6620736f6661222c226e756d626572223a31377d0a00000006237472616365040000000123000000052374696d6500000000f486570015f8abbd');
insert into tx_log overriding system value values ('east', 'migrated', '2', '1', 't', null, null, '1', '\x0100020400000006636861726765000000000a00000006237472616365040000000123000000052374696d6500000000f48657001ad9e89d');
insert into tx_log overriding system value values ('east', 'migrated', '3', '1', 'f', '4102444800.484026118', null, '1', '\x010002030000000473686970010000000100000000f48657001cd9a706000000086e6f20747275636b0a00000006237472616365040000000123000000052374696d6500000000f48657001ccd710e');
insert into tx_log overriding system value values ('east', 'migrated', '4', '3', 't', null, null, '1', '\x0100020800000004736869700100000002000000086e6f20747275636b0a00000006237472616365040000000123000000052374696d6500000000f48657001ec7ac63');
insert into tx_log overriding system value values ('east', 'migrated', '5', '3', 't', null, null, '2', '\x0100020b000000020000000300030000000663686172676500000006636861726765000000077265736572766500000004686f6c64000000047368697000000004736869700000001a7b22736b75223a22736f6661222c2263656e7473223a3130307d000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010a00000006237472616365040000000123000000052374696d6500000000f486570030a4e1b3');
insert into tx_log overriding system value values ('east', 'migrated', '6', '4', 't', null, null, '2', '\x0100020a00000004736869700100000003616e6e000000097469636b657420383800000000f486570035e0a3530a00000006237472616365040000000123000000052374696d6500000000f486570035e0a353');
insert into tx_log overriding system value values ('east', 'migrated', '7', '1', 'f', '4102444800.947734423', null, '2', '\x010002030000000473686970010000000100000000f4865700387d4797000000086e6f20747275636b0a00000006237472616365040000000123000000052374696d6500000000f48657003871119f');
insert into tx_log overriding system value values ('east', 'migrated', '8', '3', 't', null, null, '2', '\x0100020800000004736869700100000002000000086e6f20747275636b0a00000006237472616365040000000123000000052374696d6500000000f4865700395de6c8');
insert into tx_log overriding system value values ('east', 'done', '0', '0', 't', null, 'lamp', '2', '\x0473616761056f7264657200000003010002010000001a7b22736b75223a226c616d70222c2263656e7473223a3230307d00000000f486570102a01f470100000000f48662b902a01f4700000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010200000004686f6c64');
insert into tx_log overriding system value values ('east', 'done', '1', '1', 't', null, null, '2', '\x0100020400000004686f6c64000000257b227368656c66223a227368656c66206f66206c616d70222c226e756d626572223a31377d0a00000006237472616365040000000123000000052374696d6500000000f486570103570f16');
insert into tx_log overriding system value values ('east', 'done', '2', '1', 't', null, null, '2', '\x0100020400000006636861726765000000000a00000006237472616365040000000123000000052374696d6500000000f486570103e37948');
insert into tx_log overriding system value values ('east', 'done', '3', '5', 't', null, null, '2', '\x0100030400000004736869700000000e70617263656c206f66206c616d700c010a00000006237472616365040000000123000000052374696d6500000000f486570104864038');
insert into tx_log overriding system value values ('east', 'undone', '0', '0', 't', null, 'desk', '2', '\x0473616761056f7264657200000003010002010000001a7b22736b75223a226465736b222c2263656e7473223a3330307d00000000f4865701064c2a1e0100000000f48662b9064c2a1e00000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010200000004686f6c64');
insert into tx_log overriding system value values ('east', 'undone', '1', '1', 't', null, null, '2', '\x0100020400000004686f6c64000000257b227368656c66223a227368656c66206f66206465736b222c226e756d626572223a31377d0a00000006237472616365040000000123000000052374696d6500000000f486570107117191');
insert into tx_log overriding system value values ('east', 'undone', '2', '2', 't', null, null, '2', '\x01000305000000066368617267650000000d63617264206465636c696e6564060000001d63686172676520726566757365643a2063617264206465636c696e656400000a00000006237472616365040000000123000000052374696d6500000000f486570107cdb0b7');
insert into tx_log overriding system value values ('east', 'undone', '3', '5', 't', null, null, '2', '\x0100030700000004686f6c640c000a00000006237472616365040000000123000000052374696d6500000000f48657010a452625');
insert into tx_log overriding system value values ('east', 'hazard', '0', '0', 't', null, 'vase', '2', '\x0473616761056f7264657200000003010002010000001a7b22736b75223a2276617365222c2263656e7473223a3430307d00000000f48657010c6ba69b0100000000f48662b90c6ba69b00000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010200000004686f6c64');
insert into tx_log overriding system value values ('east', 'hazard', '1', '1', 't', null, null, '2', '\x0100020400000004686f6c64000000257b227368656c66223a227368656c66206f662076617365222c226e756d626572223a31377d0a00000006237472616365040000000123000000052374696d6500000000f48657010d22d938');
insert into tx_log overriding system value values ('east', 'hazard', '2', '1', 't', null, null, '2', '\x0100020400000006636861726765000000000a00000006237472616365040000000123000000052374696d6500000000f48657010ddd9b4e');
insert into tx_log overriding system value values ('east', 'hazard', '3', '3', 't', null, null, '2', '\x0100020900000004736869700100000008726563616c6c65640a00000006237472616365040000000123000000052374696d6500000000f48657010e2549fc');
insert into tx_log overriding system value values ('east', 'backward', '0', '0', 't', null, 'rug', '2', '\x0473616761056f726465720000000301000201000000197b22736b75223a22727567222c2263656e7473223a3530307d00000000f48657010ef6b70b0100000000f48662b90ef6b70b00000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010200000004686f6c64');
insert into tx_log overriding system value values ('east', 'backward', '1', '1', 't', null, null, '2', '\x0100020400000004686f6c64000000247b227368656c66223a227368656c66206f6620727567222c226e756d626572223a31377d0a00000006237472616365040000000123000000052374696d6500000000f48657010fbdfa00');
insert into tx_log overriding system value values ('east', 'backward', '2', '2', 't', null, null, '2', '\x01000305000000066368617267650000000d63617264206465636c696e6564060000001d63686172676520726566757365643a2063617264206465636c696e656400000a00000006237472616365040000000123000000052374696d6500000000f4865701104091e2');
insert into tx_log overriding system value values ('east', 'forward', '0', '0', 't', null, 'bed', '2', '\x0473616761056f726465720000000301000201000000197b22736b75223a22626564222c2263656e7473223a3630307d00000000f4865701116577a70100000000f48662b9116577a700000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010200000004686f6c64');
insert into tx_log overriding system value values ('east', 'forward', '1', '1', 't', null, null, '2', '\x0100020400000004686f6c64000000247b227368656c66223a227368656c66206f6620626564222c226e756d626572223a31377d0a00000006237472616365040000000123000000052374696d6500000000f486570111f4eec3');
