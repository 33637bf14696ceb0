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
do $$ begin if to_regclass('tx_head_due') is null then
  create index if not exists tx_head_due on tx_head (shard, due, tx) where status = 0; end if; end $$;
do $$ begin if to_regclass('tx_head_live') is null then
  create index if not exists tx_head_live on tx_head (shard, tx) where status <> 2; end if; end $$;
do $$ begin if to_regclass('tx_head_ended') is null then
  create index if not exists tx_head_ended on tx_head (shard, changed) where status = 2; end if; end $$;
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
do $$ begin if to_regclass('tx_lock_tx') is null then
  create index if not exists tx_lock_tx on tx_lock (shard, tx); end if; end $$;
create table if not exists tx_format (
  id smallint not null,
  version integer not null,
  primary key (id)
);
insert into tx_epoch overriding system value values ('east', '2', 'shop', '300.000000000', '1799143438.547948000', '0', '4102444806.119388208');
insert into tx_format overriding system value values ('1', '1');
insert into tx_head overriding system value values ('east', 'migrated', '8', '1', '4102444804.544161056', '2', '2', '4102444802.376237204', '4102444804.544161056');
insert into tx_head overriding system value values ('east', 'done', '3', '2', '4102444805.057603846', '2', '2', '4102444804.941475222', '4102444805.057603846');
insert into tx_head overriding system value values ('east', 'undone', '3', '2', '4102444805.213858890', '2', '2', '4102444805.086324685', '4102444805.213858890');
insert into tx_head overriding system value values ('east', 'hazard', '3', '1', '4102444805.304699007', '2', '2', '4102444805.237343725', '4102444805.304699007');
insert into tx_head overriding system value values ('east', 'backward', '2', '0', '4102444805.441447691', '2', '2', '4102444805.367423338', '4102444805.441447691');
insert into tx_head overriding system value values ('east', 'forward', '1', '0', '4102444805.485361893', '2', '2', '4102444805.473497578', '4102444805.485361893');
insert into tx_lock overriding system value values ('east', 'sofa', 'migrated');
insert into tx_lock overriding system value values ('east', 'vase', 'hazard');
insert into tx_lock overriding system value values ('east', 'rug', 'backward');
insert into tx_lock overriding system value values ('east', 'bed', 'forward');
insert into tx_log overriding system value values ('east', 'migrated', '0', '0', 't', null, 'sofa', '1', '\x0473616761056f7264657200000002010002010000001a7b22736b75223a22736f6661222c2263656e7473223a3130307d00000000f48657020a86b4730100000000f48662ba0a86b473000003000000077265736572766501010000000000066368617267650200000100000000000473686970030000010001020000000772657365727665');
insert into tx_log overriding system value values ('east', 'migrated', '1', '1', 't', null, null, '1', '\x010001040000000772657365727665000000257b227368656c66223a227368656c66206f6620736f6661222c226e756d626572223a31377d');
insert into tx_log overriding system value values ('east', 'migrated', '2', '1', 't', null, null, '1', '\x010001040000000663686172676500000000');
insert into tx_log overriding system value values ('east', 'migrated', '3', '1', 'f', '4102444802.900190819', null, '1', '\x010001030000000473686970010000000100000000f486570235a7d263000000086e6f20747275636b');
insert into tx_log overriding system value values ('east', 'migrated', '4', '3', 't', null, null, '1', '\x0100010800000004736869700100000002000000086e6f20747275636b');
insert into tx_log overriding system value values ('east', 'migrated', '5', '3', 't', null, null, '2', '\x0100010b000000020000000300030000000663686172676500000006636861726765000000077265736572766500000004686f6c64000000047368697000000004736869700000001a7b22736b75223a22736f6661222c2263656e7473223a3130307d000300000004686f6c6401010000000000066368617267650200000100000000000473686970030000010001');
insert into tx_log overriding system value values ('east', 'migrated', '6', '4', 't', null, null, '2', '\x0100010a00000004736869700100000003616e6e000000097469636b657420383800000000f486570419ab03d8');
insert into tx_log overriding system value values ('east', 'migrated', '7', '1', 'f', '4102444804.518157606', null, '2', '\x010001030000000473686970010000000100000000f48657041ee27526000000086e6f20747275636b');
insert into tx_log overriding system value values ('east', 'migrated', '8', '3', 't', null, null, '2', '\x0100010800000004736869700100000002000000086e6f20747275636b');
insert into tx_log overriding system value values ('east', 'done', '0', '0', 't', null, 'lamp', '2', '\x0473616761056f7264657200000003010002010000001a7b22736b75223a226c616d70222c2263656e7473223a3230307d00000000f4865704361a5e980100000000f48662bc361a5e9800000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010200000004686f6c64');
insert into tx_log overriding system value values ('east', 'done', '1', '1', 't', null, null, '2', '\x0100010400000004686f6c64000000257b227368656c66223a227368656c66206f66206c616d70222c226e756d626572223a31377d');
insert into tx_log overriding system value values ('east', 'done', '2', '1', 't', null, null, '2', '\x010001040000000663686172676500000000');
insert into tx_log overriding system value values ('east', 'done', '3', '5', 't', null, null, '2', '\x0100020400000004736869700000000e70617263656c206f66206c616d700c01');
insert into tx_log overriding system value values ('east', 'undone', '0', '0', 't', null, 'desk', '2', '\x0473616761056f7264657200000003010002010000001a7b22736b75223a226465736b222c2263656e7473223a3330307d00000000f4865705051434280100000000f48662bd0514342800000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010200000004686f6c64');
insert into tx_log overriding system value values ('east', 'undone', '1', '1', 't', null, null, '2', '\x0100010400000004686f6c64000000257b227368656c66223a227368656c66206f66206465736b222c226e756d626572223a31377d');
insert into tx_log overriding system value values ('east', 'undone', '2', '2', 't', null, null, '2', '\x01000205000000066368617267650000000d63617264206465636c696e6564060000001d63686172676520726566757365643a2063617264206465636c696e65640000');
insert into tx_log overriding system value values ('east', 'undone', '3', '5', 't', null, null, '2', '\x0100020700000004686f6c640c00');
insert into tx_log overriding system value values ('east', 'hazard', '0', '0', 't', null, 'vase', '2', '\x0473616761056f7264657200000003010002010000001a7b22736b75223a2276617365222c2263656e7473223a3430307d00000000f48657050dafc11a0100000000f48662bd0dafc11a00000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010200000004686f6c64');
insert into tx_log overriding system value values ('east', 'hazard', '1', '1', 't', null, null, '2', '\x0100010400000004686f6c64000000257b227368656c66223a227368656c66206f662076617365222c226e756d626572223a31377d');
insert into tx_log overriding system value values ('east', 'hazard', '2', '1', 't', null, null, '2', '\x010001040000000663686172676500000000');
insert into tx_log overriding system value values ('east', 'hazard', '3', '3', 't', null, null, '2', '\x0100010900000004736869700100000008726563616c6c6564');
insert into tx_log overriding system value values ('east', 'backward', '0', '0', 't', null, 'rug', '2', '\x0473616761056f726465720000000301000201000000197b22736b75223a22727567222c2263656e7473223a3530307d00000000f486570515af868a0100000000f48662bd15af868a00000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010200000004686f6c64');
insert into tx_log overriding system value values ('east', 'backward', '1', '1', 't', null, null, '2', '\x0100010400000004686f6c64000000247b227368656c66223a227368656c66206f6620727567222c226e756d626572223a31377d');
insert into tx_log overriding system value values ('east', 'backward', '2', '2', 't', null, null, '2', '\x01000205000000066368617267650000000d63617264206465636c696e6564060000001d63686172676520726566757365643a2063617264206465636c696e65640000');
insert into tx_log overriding system value values ('east', 'forward', '0', '0', 't', null, 'bed', '2', '\x0473616761056f726465720000000301000201000000197b22736b75223a22626564222c2263656e7473223a3630307d00000000f48657051b911ab50100000000f48662bd1b911ab500000300000004686f6c64010100000000000663686172676502000001000000000004736869700300000100010200000004686f6c64');
insert into tx_log overriding system value values ('east', 'forward', '1', '1', 't', null, null, '2', '\x0100010400000004686f6c64000000247b227368656c66223a227368656c66206f6620626564222c226e756d626572223a31377d');
