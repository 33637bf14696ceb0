-- liquibase formatted sql
-- changeset quorate:log-1
-- The transaction log on MySQL and MariaDB, with all of its features.
-- The columns mean the same as in postgresql.sql. Text that users choose is binary, because
-- collations ignore trailing spaces. No foreign key refers to a head: an application's
-- uncommitted signal would block the log's writer.
create table if not exists ${prefix}epoch (
  shard varchar(64) not null,
  number bigint not null,
  owner varchar(128) not null,
  lease decimal(28, 9) not null,
  expires decimal(28, 9) not null,
  renewals bigint not null,
  clock decimal(28, 9) not null,
  primary key (shard)
) engine = InnoDB row_format = dynamic collate = ascii_bin;

-- One row for each coordinator that may write; never updated. A batch holds a shared lock on it,
-- and a takeover deletes it. The owner is that of the member, or empty for a single coordinator.
create table if not exists ${prefix}fence (
  shard varchar(64) not null,
  number bigint not null,
  owner varchar(128) not null,
  primary key (shard, number)
) engine = InnoDB row_format = dynamic collate = ascii_bin;

create table if not exists ${prefix}head (
  shard varchar(64) not null,
  tx varchar(128) not null,
  seq integer not null,
  status smallint not null,
  due decimal(28, 9) not null,
  held bigint not null,
  epoch bigint not null,
  started decimal(28, 9) not null,
  changed decimal(28, 9) not null,
  primary key (shard, tx),
  key head_due (shard, status, due, tx),
  key head_status (shard, status, tx),
  key head_ended (shard, status, changed),
  key head_started (shard, started, tx)
) engine = InnoDB row_format = dynamic collate = ascii_bin;

-- The definition is the family and the name at the start of a first record, each after its length.
create table if not exists ${prefix}log (
  shard varchar(64) not null,
  tx varchar(128) not null,
  seq integer not null,
  kind smallint not null,
  forced boolean not null,
  due decimal(28, 9),
  locks longtext character set utf8mb4 collate utf8mb4_bin,
  epoch bigint not null,
  body longblob not null,
  definition varbinary(512) as (case when seq = 0
    then substr(body, 1, ascii(body) + ascii(substr(body, ascii(body) + 2, 1)) + 2) end) stored,
  primary key (shard, tx, seq),
  key log_definition (definition, shard, tx)
) engine = InnoDB row_format = dynamic collate = ascii_bin;

create table if not exists ${prefix}lock (
  shard varchar(64) not null,
  name varbinary(768) not null,
  tx varchar(128) not null,
  primary key (shard, name),
  key lock_tx (shard, tx)
) engine = InnoDB row_format = dynamic collate = ascii_bin;

create table if not exists ${prefix}tag (
  shard varchar(64) not null,
  tx varchar(128) not null,
  tag_name varbinary(256) not null,
  tag_value varbinary(1024) not null,
  primary key (shard, tx, tag_name),
  key tag_value (tag_name, tag_value, shard, tx)
) engine = InnoDB row_format = dynamic collate = ascii_bin;

create table if not exists ${prefix}signal (
  shard varchar(64) not null,
  tx varchar(128) not null,
  slot varbinary(512) not null,
  body longblob not null,
  pending boolean not null,
  due decimal(28, 9) not null,
  primary key (shard, tx, slot),
  key signal_due (pending, shard, due)
) engine = InnoDB row_format = dynamic collate = ascii_bin;

create table if not exists ${prefix}member (
  shard varchar(64) not null,
  number bigint not null,
  owner varchar(128) not null,
  lease decimal(28, 9) not null,
  renewals bigint not null,
  primary key (shard, number)
) engine = InnoDB row_format = dynamic collate = ascii_bin;

create table if not exists ${prefix}inbox (
  shard varchar(64) not null,
  sender bigint not null,
  id bigint not null,
  tx varchar(128) not null,
  request longblob not null,
  response longblob,
  primary key (shard, sender, id),
  foreign key (shard, sender) references ${prefix}member (shard, number) on delete cascade
) engine = InnoDB row_format = dynamic collate = ascii_bin;

create table if not exists ${prefix}identity (
  shard varchar(64) not null,
  id varchar(36) not null,
  primary key (shard)
) engine = InnoDB row_format = dynamic collate = ascii_bin;

create table if not exists ${prefix}format (
  id smallint not null,
  version integer not null,
  primary key (id)
) engine = InnoDB row_format = dynamic collate = ascii_bin;

insert ignore into ${prefix}format (id, version) values (1, 1);
