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
insert into tx_epoch overriding system value values ('east', '2', 'shop', '315360000.000000000', '2114503128.566155000', '0', '4102444806.194730798');
insert into tx_format overriding system value values ('1', '1');
insert into tx_head overriding system value values ('east', 'compacted/ended', '3', '2', '4102444802.432571359', '1', '1', '4102444802.207659832', '4102444802.432571359');
insert into tx_head overriding system value values ('east', 'compacted/parked', '1', '1', '4102444802.479116045', '1', '1', '4102444802.455063222', '4102444802.479116045');
insert into tx_head overriding system value values ('east', 'compacted/running', '0', '0', '4102444802.497359409', '1', '1', '4102444802.497359409', '4102444802.497359409');
insert into tx_head overriding system value values ('east', 'compacted/waiting', '2', '0', '4749873011.987654321', '0', '1', '4102444802.511197219', '4102444802.529173154');
insert into tx_head overriding system value values ('east', 'recent/ended', '3', '2', '4102444804.302828479', '2', '2', '4102444804.211289919', '4102444804.302828479');
insert into tx_head overriding system value values ('east', 'recent/parked', '1', '1', '4102444804.372467138', '2', '2', '4102444804.341945441', '4102444804.372467138');
insert into tx_head overriding system value values ('east', 'recent/running', '0', '0', '4102444804.409650185', '2', '2', '4102444804.409650185', '4102444804.409650185');
insert into tx_head overriding system value values ('east', 'recent/waiting', '2', '0', '4749873011.987654321', '0', '2', '4102444804.432029060', '4102444804.457694129');
insert into tx_lock overriding system value values ('east', 'compacted-held', 'compacted/waiting');
insert into tx_lock overriding system value values ('east', 'compacted\u000A\u005C锁', 'compacted/waiting');
insert into tx_lock overriding system value values ('east', 'recent-held', 'recent/waiting');
insert into tx_lock overriding system value values ('east', 'recent\u000A\u005C锁', 'recent/waiting');
insert into tx_log overriding system value values ('east', 'compacted/ended', '0', '0', 't', null, 'compacted-released', '1', '\x626f64792d30');
insert into tx_log overriding system value values ('east', 'compacted/ended', '1', '3', 't', null, null, '1', '\x626f64792d31');
insert into tx_log overriding system value values ('east', 'compacted/ended', '2', '4', 't', '1580702706.123456789', null, '1', '\x626f64792d32');
insert into tx_log overriding system value values ('east', 'compacted/ended', '3', '5', 't', null, null, '1', '\x626f64792d33');
insert into tx_log overriding system value values ('east', 'compacted/parked', '0', '0', 't', null, null, '1', '\x626f64792d30');
insert into tx_log overriding system value values ('east', 'compacted/parked', '1', '3', 't', null, null, '1', '\x626f64792d31');
insert into tx_log overriding system value values ('east', 'compacted/running', '0', '0', 't', null, null, '1', '\x626f64792d30');
insert into tx_log overriding system value values ('east', 'compacted/waiting', '0', '0', 't', null, 'compacted-held
compacted\u000A\u005C锁', '1', '\x626f64792d30');
insert into tx_log overriding system value values ('east', 'compacted/waiting', '1', '1', 'f', '1580702706.123456789', null, '1', '\x626f64792d31');
insert into tx_log overriding system value values ('east', 'compacted/waiting', '2', '2', 't', '4749873011.987654321', null, '1', '\x626f64792d32');
insert into tx_log overriding system value values ('east', 'recent/ended', '0', '0', 't', null, 'recent-released', '2', '\x626f64792d30');
insert into tx_log overriding system value values ('east', 'recent/ended', '1', '3', 't', null, null, '2', '\x626f64792d31');
insert into tx_log overriding system value values ('east', 'recent/ended', '2', '4', 't', '1580702706.123456789', null, '2', '\x626f64792d32');
insert into tx_log overriding system value values ('east', 'recent/ended', '3', '5', 't', null, null, '2', '\x626f64792d33');
insert into tx_log overriding system value values ('east', 'recent/parked', '0', '0', 't', null, null, '2', '\x626f64792d30');
insert into tx_log overriding system value values ('east', 'recent/parked', '1', '3', 't', null, null, '2', '\x626f64792d31');
insert into tx_log overriding system value values ('east', 'recent/running', '0', '0', 't', null, null, '2', '\x626f64792d30');
insert into tx_log overriding system value values ('east', 'recent/waiting', '0', '0', 't', null, 'recent-held
recent\u000A\u005C锁', '2', '\x626f64792d30');
insert into tx_log overriding system value values ('east', 'recent/waiting', '1', '1', 'f', '1580702706.123456789', null, '2', '\x626f64792d31');
insert into tx_log overriding system value values ('east', 'recent/waiting', '2', '2', 't', '4749873011.987654321', null, '2', '\x626f64792d32');
