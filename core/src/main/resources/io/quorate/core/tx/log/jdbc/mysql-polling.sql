-- liquibase formatted sql
-- changeset quorate:log-polling
-- The optional index with which a poll reads only the transactions that are due, and not those that
-- are running or have run, on MySQL and MariaDB. Earlier releases ignore it.
--
-- Neither database has partial indexes, so a virtual column is null for all other transactions. Both
-- changes are made online. They give up after waiting a second for the transactions that have used the
-- table, because writers would queue behind them; run the script again in that case.

set @quorate_lock_wait = @@session.lock_wait_timeout, session lock_wait_timeout = 1;

set @quorate_ddl = if(exists (select 1 from information_schema.columns
    where table_schema = schema() and table_name = '${prefix}head' and column_name = 'unowned_due'), 'do 0',
  'alter table ${prefix}head add column unowned_due decimal(28, 9)
    as (if(status = 0 and held <= 0, due, null)) virtual invisible, lock = none');
prepare quorate_ddl from @quorate_ddl;
execute quorate_ddl;

set @quorate_ddl = if(exists (select 1 from information_schema.statistics
    where table_schema = schema() and table_name = '${prefix}head' and index_name = 'head_unowned'), 'do 0',
  'alter table ${prefix}head add key head_unowned (shard, unowned_due, tx), lock = none');
prepare quorate_ddl from @quorate_ddl;
execute quorate_ddl;

deallocate prepare quorate_ddl;
set session lock_wait_timeout = @quorate_lock_wait;
