-- Optional index for a barrier table on MySQL or MariaDB that is swept for orphaned TCC
-- reservations. Every call has to maintain it, so createTable does not create it.
--
-- Run the statement once. Writers continue during the build, but it needs a brief metadata lock at
-- its start and end, for which it waits until the open transactions on the table have ended.
alter table ${table} add index ${table}_held (state, started), algorithm = inplace, lock = none;
