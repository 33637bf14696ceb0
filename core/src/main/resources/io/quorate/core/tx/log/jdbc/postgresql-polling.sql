-- The optional index with which a poll reads only the transactions that are due, and not those that
-- are running or have run. Earlier releases ignore it.
--
-- Building an index blocks writers, so above 8 MiB this script only warns. In that case, call
-- JdbcTransactionLog.createPollingIndex, or run the statement below with "create index concurrently".

-- The addition lets a query match this index without also matching head_due or head_live.
do 'begin if exists (select from pg_index join pg_class on oid = indexrelid
    where indrelid = ''${prefix}head''::regclass and relname = ''${prefix}head_unowned'') then
  return; elsif pg_relation_size(''${prefix}head'') > 8388608 then
  raise warning ''${prefix}head_unowned not created on a large log: call JdbcTransactionLog.createPollingIndex''; else
  create index if not exists ${prefix}head_unowned on ${prefix}head (shard, due, tx)
    where status + 0 = 0 and held <= 0; end if; end';
