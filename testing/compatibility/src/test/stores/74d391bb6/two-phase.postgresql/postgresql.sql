create table entry (name text);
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
insert into entry overriding system value values ('done savings');
insert into entry overriding system value values ('done checking');
insert into tx_epoch overriding system value values ('east', '1', 'shop', '300.000000000', '1799564765.255652000', '0', '4102444801.502559964');
insert into tx_format overriding system value values ('1', '1');
insert into tx_head overriding system value values ('east', 'bank.1.1.4b3lrs3m84', '2', '2', '4102444800.353509791', '1', '1', '4102444800.077028148', '4102444800.353509791');
insert into tx_head overriding system value values ('east', 'bank.1.2.4b3lrs3m84', '1', '0', '4102444800.398709043', '1', '1', '4102444800.398709043', '4102444800.398709043');
insert into tx_head overriding system value values ('east', 'bank.1.3.4b3lrs3m84', '0', '0', '4102444800.500541419', '1', '1', '4102444800.500541419', '4102444800.500541419');
insert into tx_identity overriding system value values ('east', 'bc03f35a-7f7d-4e8d-abba-582afda76fb7');
insert into tx_log overriding system value values ('east', 'bank.1.1.4b3lrs3m84', '0', '0', 'f', null, null, '1', '\x0574776f70630b7472616e73616374696f6e00000001010001010000003c010100000200000007736176696e677300000007736176696e67730000000000000008636865636b696e6700000008636865636b696e67000000000000000000f486570000000000');
insert into tx_log overriding system value values ('east', 'bank.1.1.4b3lrs3m84', '1', '2', 't', null, null, '1', '\x01000103010000000000000000000200000007736176696e677300000032313039322f403132372e302e302e31203132393230203737323930373033303734323633353139343820303030303030303100000008636865636b696e6700000001010000');
insert into tx_log overriding system value values ('east', 'bank.1.1.4b3lrs3m84', '2', '5', 'f', null, null, '1', '\x01000109');
insert into tx_log overriding system value values ('east', 'bank.1.2.4b3lrs3m84', '0', '0', 'f', null, null, '1', '\x0574776f70630b7472616e73616374696f6e00000001010001010000003c010100000200000007736176696e677300000007736176696e67730000000000000008636865636b696e6700000008636865636b696e67000000000000000000f486570016b3b5bc');
insert into tx_log overriding system value values ('east', 'bank.1.2.4b3lrs3m84', '1', '2', 't', null, null, '1', '\x01000103010000000000000000000200000007736176696e677300000032313039372f403132372e302e302e31203132393230203737323930373033303734323633353139343820303030303030303100000008636865636b696e6700000001010000');
insert into tx_log overriding system value values ('east', 'bank.1.3.4b3lrs3m84', '0', '0', 'f', null, null, '1', '\x0574776f70630b7472616e73616374696f6e00000001010001010000003c010100000200000007736176696e677300000007736176696e67730000000000000008636865636b696e6700000008636865636b696e67000000000000000000f48657001c98cc0d');
begin;
insert into entry overriding system value values ('decided checking');
prepare transaction '1364350019_YmFuay4xLjIuNGIzbHJzM204NA==_Y2hlY2tpbmc=';
begin;
insert into entry overriding system value values ('undecided checking');
prepare transaction '1364350019_YmFuay4xLjMuNGIzbHJzM204NA==_Y2hlY2tpbmc=';
begin;
insert into entry overriding system value values ('decided savings');
prepare transaction 'quorate:bank.1.2.4b3lrs3m84:savings';
begin;
insert into entry overriding system value values ('undecided savings');
prepare transaction 'quorate:bank.1.3.4b3lrs3m84:savings';
