-- The optional table by which a coordinator notices that its connections lead to another log with the
-- same name. Earlier releases ignore it.

-- One row per shard, inserted with a random value by the first coordinator on the shard.
create table if not exists ${prefix}identity (
  shard varchar(64) collate "C" not null,
  id varchar(36) not null,
  primary key (shard)
);
