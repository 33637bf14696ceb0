package io.quorate.core.tx.log.jdbc;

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

/** The statements that change the owner of a transaction. */
final class ClaimQueries {

  /**
   * A compare-and-set on owner and token. An owner that was no member at the time of the poll never
   * becomes one, so the list of members need not be read again. The new token is drawn after the
   * heads are locked, and is therefore larger than any that they have had, even if the counter has
   * gone back.
   */
  private static String claimSql(TableNames names) {
    return """
    with picked as materialized (
      select h.*, n from unnest(?, ?, ?) with ordinality as seen (tx, held, epoch, n), lateral (
        select shard, tx, seq, held, epoch from %2$s
        where shard = ? and tx = seen.tx and status <> 2
          and held = seen.held and epoch = seen.epoch
        for no key update skip locked) h
      where exists (%4$s)),
    drawn as (
      update %1$s set number = greatest(number, (select max(epoch) from picked)) + 1, %5$s
      where shard = ? and (select count(*) from picked) > 0 returning number),
    claimed as (
      update %2$s set held = ?, epoch = (select number from drawn)
      where shard = ? and tx = any(array(select tx from picked)))
    select n, (select number from drawn), held,
      epoch <> (select epoch from %3$s where shard = p.shard and tx = p.tx and seq = p.seq)
    from picked p
    """
        .formatted(
            names.epoch(),
            names.head(),
            names.log(),
            MemberTable.fence(names),
            MemberTable.extendLease());
  }

  private record Claimed(TxId tx, long token, long previousOwner, boolean wasClaimedBefore) {}

  private final String shard;
  private final Member member;
  private final HeadQueries heads;
  private final PipelinedTransaction claim;
  private final String held;
  private final String release;

  ClaimQueries(String shard, TableNames names, Member member) {
    this.shard = shard;
    this.member = member;
    heads = new HeadQueries(shard, names);
    claim = new PipelinedTransaction(MemberTable.SETTINGS, claimSql(names));
    held =
        "select tx, epoch from %s where shard = ? and status = 0 and due <= ? and held = ?"
            .formatted(names.head());
    release =
        """
        update %s h set held = given.held from unnest(?, ?, ?) as given (tx, epoch, held)
        where shard = ? and h.tx = given.tx and h.epoch = given.epoch and h.held = ?
          and h.tx = any(?) and %s
        """
            .formatted(names.head(), MemberTable.isMember(names));
  }

  List<Membership.Claim> claim(
      Connection connection, String owner, Collection<Membership.Candidate> candidates)
      throws SQLException {
    List<TxId> ids = candidates.stream().map(Membership.Candidate::tx).toList();
    List<Claimed> claimed = new ArrayList<>();
    claim.run(
        connection,
        List.of(
            LogTables.ids(ids),
            candidates.stream().map(Membership.Candidate::holder).toArray(Long[]::new),
            candidates.stream().map(Membership.Candidate::token).toArray(Long[]::new),
            shard,
            shard,
            member.groupName(),
            member.number(),
            member.identity(),
            shard,
            member.number(),
            shard),
        row ->
            claimed.add(
                new Claimed(
                    ids.get(row.getInt(1) - 1),
                    row.getLong(2),
                    row.getLong(3),
                    row.getBoolean(4))));
    if (claimed.isEmpty()) {
      return List.of();
    }
    // Read after the commit: a frozen client would block a large result, and with it the locks.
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

  int release(Connection connection, Collection<Membership.Held> all) throws SQLException {
    String[] ids = all.stream().map(each -> each.tx().value()).toArray(String[]::new);
    return Statements.update(
        connection,
        release,
        ids,
        all.stream().map(Membership.Held::token).toArray(Long[]::new),
        all.stream().map(each -> each.isComplete() ? member.released() : 0).toArray(Long[]::new),
        shard,
        member.number(),
        ids,
        shard,
        member.number(),
        member.identity());
  }
}
