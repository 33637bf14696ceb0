with erased as (
  delete from tx_head where shard = 'default' and tx = 'order/7' and status = 2
  returning shard, tx)
delete from tx_log where (shard, tx) in (select shard, tx from erased);
