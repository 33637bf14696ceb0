-- Optional index for a barrier table that is swept for orphaned TCC reservations. Every try has to
-- maintain it, so createTable does not create it.
--
-- The statement does not block writers, and must run outside a transaction. If it is interrupted,
-- finish the build with: reindex index concurrently ${table}_held
--
-- The bound on started always holds. Only the sweep repeats it, which keeps the cached plans of
-- barrier calls on the primary key. The predicate omits try_result, so that storing a result
-- updates no index.
create index concurrently if not exists ${table}_held on ${table} (started)
where state = 1 and started < 9223372036854775807;
