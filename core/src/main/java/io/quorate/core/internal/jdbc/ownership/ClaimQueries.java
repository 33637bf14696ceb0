package io.quorate.core.internal.jdbc.ownership;

import io.quorate.core.internal.jdbc.batch.Member;
import io.quorate.core.internal.jdbc.dialect.ReplicaTables;
import io.quorate.core.internal.jdbc.dialect.ReplicaTables.Claimed;
import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.query.HeadQueries;
import io.quorate.core.internal.jdbc.sql.Columns;
import io.quorate.core.internal.jdbc.sql.Statements;
import io.quorate.core.internal.tx.Membership;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Claims transactions for a member, and lists those that it owns. */
final class ClaimQueries {

  private final String shard;
  private final Member member;
  private final HeadQueries heads;
  private final ReplicaTables tables;
  private final String held;

  ClaimQueries(String shard, TableNames names, ReplicaTables tables, Member member) {
    this.shard = shard;
    this.member = member;
    heads = new HeadQueries(shard, names);
    this.tables = tables;
    held =
        "select tx, epoch from %s where shard = ? and status = 0 and due <= ? and held = ?"
            .formatted(names.head());
  }

  List<Membership.Claim> claim(
      Connection connection, String owner, Collection<Membership.Candidate> candidates)
      throws SQLException {

    List<Claimed> claimed = tables.claim(connection, member, candidates);
    if (claimed.isEmpty()) {
      return List.of();
    }
    // Read the histories only after the claim has committed. If this process froze while receiving
    // a large result within that transaction, the claimed rows would stay locked.
    Map<TxId, List<LogRecord>> histories =
        heads.readAll(connection, claimed.stream().map(Claimed::tx).toList());
    List<Membership.Claim> claims = new ArrayList<>();
    for (Claimed each : claimed) {
      boolean afterCrash = each.previousOwner() != member.released();
      claims.add(
          new Membership.Claim(
              each.tx(),
              new Epoch(owner, each.token()),
              histories.getOrDefault(each.tx(), List.of()),
              afterCrash,
              afterCrash && each.wasClaimedBefore()));
    }
    return claims;
  }

  List<Membership.Held> held(Connection connection, Instant now) throws SQLException {
    return Statements.query(
        connection,
        held,
        row -> new Membership.Held(new TxId(row.getString(1)), row.getLong(2), false),
        shard,
        Columns.seconds(now),
        member.number());
  }
}
