package io.quorate.core.tx.log.jdbc;

import io.quorate.core.internal.tx.Membership;
import io.quorate.core.tx.Epoch;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The statements that add, renew and remove the members of a group of replicas.
 *
 * <p>The group holds the shard's lease under one name, so single coordinators, including those of
 * earlier releases, wait for it as for any holder. Apart from founding a group, each change is one
 * {@link PipelinedTransaction}: a member that freezes keeps no row locked, and READ COMMITTED
 * causes no serialization failures in application transactions that read these rows.
 */
final class MemberTable {
  private static final String NOW = "extract(epoch from clock_timestamp())::numeric";

  /** The lock timeout bounds the wait for a session whose request has arrived only in part. */
  static final String SETTINGS =
      PostgresTables.SYNCHRONOUS + " || set_config('lock_timeout', '500ms', true)";

  private final String shard;
  private final TableNames names;

  MemberTable(String shard, TableNames names) {
    this.shard = shard;
    this.names = names;
  }

  /**
   * Returns a query with the parameters shard, group name, member number and identity. It has a row
   * only for a current member, who then cannot be removed or replaced until the database
   * transaction ends.
   */
  static String fence(TableNames names) {
    return """
    select 1 from %s e, %s m
    where e.shard = ? and e.owner = ? and m.shard = e.shard and m.number = ? and m.owner = ?
    for key share
    """
        .formatted(names.epoch(), names.member());
  }

  /**
   * Returns a condition with the parameters shard, member number and identity. It takes no lock.
   */
  static String isMember(TableNames names) {
    return "exists (select from %s where shard = ? and number = ? and owner = ?)"
        .formatted(names.member());
  }

  /** Returns whether another member has this one's number. */
  boolean isReissued(Connection connection, Member member) throws SQLException {
    String sql =
        "select 1 from %s where shard = ? and number = ? and owner <> ?".formatted(names.member());
    return Statements.exists(connection, sql, shard, member.number(), member.identity());
  }

  boolean areTablesPresent(Connection connection) throws SQLException {
    return Statements.exists(
        connection,
        "select 1 where to_regclass(?) is not null and to_regclass(?) is not null",
        names.member(),
        names.inbox());
  }

  /** Adds a member; returns empty if no group holds the log. */
  Optional<Member> add(Connection connection, String owner, Duration lease) throws SQLException {
    String sql =
        """
        with drawn as (
          update %s set number = number + 1, renewals = renewals + 1,
            lease = greatest(lease, ?::numeric), expires = greatest(expires, %s + ?::numeric)
          where shard = ? and starts_with(owner, ?) returning shard, number, owner),
        added as (
          insert into %s (shard, number, owner, lease, renewals)
          select shard, number, ?, ?::numeric, 0 from drawn)
        select substr(owner, %s)::int8, number from drawn
        """
            .formatted(names.epoch(), NOW, names.member(), Member.GROUP_PREFIX.length() + 1);
    String seconds = Columns.seconds(lease).toPlainString();
    String identity = Member.newIdentity(owner);
    List<Member> added = new ArrayList<>();
    new PipelinedTransaction(SETTINGS, sql)
        .run(
            connection,
            List.of(seconds, seconds, shard, Member.GROUP_PREFIX, identity, seconds),
            row -> added.add(new Member(row.getLong(1), row.getLong(2), identity)));
    return added.stream().findAny();
  }

  /** Gives an epoch that this transaction has acquired to a new group without members. */
  void found(Connection connection, Epoch acquired) throws SQLException {
    Statements.update(connection, "delete from " + names.member() + " where shard = ?", shard);
    Statements.update(
        connection,
        "update " + names.epoch() + " set owner = ? where shard = ?",
        Member.GROUP_PREFIX + acquired.number(),
        shard);
  }

  /**
   * Renews the member's lease and the group's; returns false if the member is fenced. The group's
   * row is skipped if it is locked, which a claim or another renewal does only while extending it.
   */
  boolean renew(Connection connection, Member member, Instant logTime) throws SQLException {
    String sql =
        """
        with renewed as (
          update %2$s set renewals = renewals + 1
          where shard = ? and number = ? and exists (%4$s) returning shard),
        extended as (
          update %1$s set %3$s, clock = greatest(clock, ?::numeric) where shard = (
            select shard from %1$s where shard = (select shard from renewed)
            for no key update skip locked))
        select 1 from renewed
        """
            .formatted(names.epoch(), names.member(), extendLease(), fence(names));
    return commit(
        connection,
        sql,
        shard,
        member.number(),
        shard,
        member.groupName(),
        member.number(),
        member.identity(),
        Columns.seconds(logTime).toPlainString());
  }

  /** Returns the assignments that renew the group's lease. */
  static String extendLease() {
    return "renewals = renewals + 1, expires = " + NOW + " + lease";
  }

  /** Returns false if the peer has renewed its lease, or one of its transactions is still open. */
  boolean remove(Connection connection, Membership.Peer peer) throws SQLException {
    String sql =
        """
        delete from %1$s where (shard, number) = (
          select shard, number from %1$s where shard = ? and number = ? and renewals = ?
          for update skip locked)
        returning 1
        """
            .formatted(names.member());
    return commit(connection, sql, shard, peer.number(), peer.renewals());
  }

  /** Removes a member, and releases the log if it was the last; returns whether it was. */
  boolean leave(Connection connection, Member member) throws SQLException {
    String delete =
        "delete from %s where shard = ? and number = ? and owner = ?".formatted(names.member());
    commit(connection, delete, shard, member.number(), member.identity());
    // A member that joins concurrently is not in the snapshot, but it has changed the number.
    String release =
        """
        update %1$s e set owner = '', expires = 0
        where shard = ? and owner = ? and number = (select number from %1$s where shard = ?)
          and not exists (select from %2$s where shard = e.shard)
        returning 1
        """
            .formatted(names.epoch(), names.member());
    return commit(connection, release, shard, member.groupName(), shard);
  }

  /** See {@link Membership#isFenced}. Only a group that still holds the log can be certain. */
  boolean isFenced(Connection connection, Member asking, long number) throws SQLException {
    String sql =
        """
        select 1 from %s e where shard = ? and owner = ? and number >= ?
          and not exists (select from %s where shard = e.shard and number = ?)
        """
            .formatted(names.epoch(), names.member());
    return Statements.exists(connection, sql, shard, asking.groupName(), number, number);
  }

  private static boolean commit(Connection connection, String sql, Object... parameters)
      throws SQLException {
    return new PipelinedTransaction(SETTINGS, sql).run(connection, List.of(parameters));
  }
}
