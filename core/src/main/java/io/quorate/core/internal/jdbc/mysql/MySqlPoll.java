package io.quorate.core.internal.jdbc.mysql;

import io.quorate.core.internal.jdbc.dialect.ReplicaTables;
import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.sql.Statements;
import io.quorate.core.internal.tx.database.MySqlServer;
import io.quorate.core.internal.tx.stored.CurrentVersion;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The statement behind {@link ReplicaTables#poll} on MySQL. */
record MySqlPoll(String shard, TableNames names) {
  void run(Connection connection, ReplicaTables.Wanted wanted, Statements.RowHandler rows)
      throws SQLException {
    String protocol = protocol();
    List<Object> filter = new ArrayList<>();
    List<Object> definitions = new ArrayList<>();
    String isSkipped = names.dialect().oneOf("h.tx", wanted.skipped(), filter);
    String isUnknown =
        names.dialect().oneOf("coalesce(" + protocol + ", '')", wanted.unknown(), definitions);
    String sql =
        """
        with members as (select number, owner, lease, renewals from %2$s where shard = ?)
        select 'group' as kind, owner as name, number, renewals as counter, %7$s as seconds,
            null as protocol, 0 as ended, 0 as sender, cast(clock * 1000 as signed) as id,
            cast(%8$s as binary) as body
          from %1$s where shard = ? and %13$s
        union all select 'member', owner, number, renewals, lease, null, 0, 0, 0, null from members
        union all (
          select 'due', tx, held, epoch, null, %5$s, 0, 0, 0, null from %3$s h force index (%10$s)
          where shard = ? and %11$s <= ? and %12$s
            and not (%6$s) order by h.%11$s, tx limit ?)
        union all (
          select 'request', h.tx, held, epoch, null, %5$s, status = 2, sender, id, request
          from %4$s i straight_join %3$s h force index (primary) on h.shard = i.shard and h.tx = i.tx
          where i.shard = ? and response is null
            and held not in (select number from members where number <> ?) and not (%6$s or %9$s)
          order by id limit ?)
        union all select 'response', tx, 0, 0, null, null, 0, sender, id, response from %4$s
          where shard = ? and sender = ? and response is not null
        """
            .formatted(
                names.epoch(),
                names.member(),
                names.head(),
                names.inbox(),
                protocol,
                isSkipped,
                MySqlDialect.NOW,
                names.dialect().server(),
                isUnknown,
                wanted.unowned().index(),
                wanted.unowned().due(),
                wanted.unowned().condition(),
                MySqlServer.IS_WRITABLE);
    long self = wanted.member().number();
    List<Object> parameters = new ArrayList<>(List.of(shard, shard, shard, wanted.now()));
    parameters.addAll(wanted.unowned().values());
    parameters.addAll(filter);
    Collections.addAll(parameters, wanted.limit(), shard, self);
    parameters.addAll(filter);
    parameters.addAll(definitions);
    Collections.addAll(parameters, ReplicaTables.REQUESTS_MAX, shard, self);
    Statements.forEach(connection, sql, rows, parameters.toArray());
  }

  /**
   * Returns a subquery for the encoded definition of the head {@code h}, in its {@link
   * CurrentVersion}.
   */
  private String protocol() {
    return """
    (select concat(b.definition, coalesce(case when substr(b.body, 2, ascii(b.body)) = '%2$s' then (
        select substr(m.body, %5$s, 4) from %1$s m
        where m.shard = b.shard and m.tx = b.tx and m.seq > 0 and ascii(substr(m.body, %3$s, 1)) = %4$s
        order by m.seq desc limit 1) end, substr(b.body, length(b.definition) + 1, 4)))
      from %1$s b where b.shard = h.shard and b.tx = h.tx and b.seq = 0)
    """
        .formatted(
            names.log(),
            CurrentVersion.FAMILY,
            CurrentVersion.TAG_OFFSET + 1,
            CurrentVersion.TAG,
            CurrentVersion.VERSION_OFFSET + 1);
  }
}
