package io.quorate.core.tx.log.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.internal.tx.CurrentVersion;
import io.quorate.core.internal.tx.Membership;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.ProtocolId;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one statement with which a member polls its group, the due transactions and the inbox. */
final class PollQuery {
  private static final Logger LOG = LoggerFactory.getLogger(JdbcTransactionLog.class);
  private static final int REQUESTS_MAX = 64;
  private static final int PROTOCOL_BYTES_MAX = 2 * ProtocolId.NAME_BYTES_MAX + 6;

  /**
   * The definition of a transaction is read from the start of its first record, and its {@link
   * CurrentVersion} from that of its latest migration, so that heads need no new column and the
   * starts of earlier releases are filtered too. With {@code is null} in place of {@code coalesce},
   * the planner expects so few matches that it JIT-compiles every poll.
   */
  private static String sql(TableNames names) {
    return """
    with members as (select number, owner, lease, renewals from %2$s where shard = ?),
    runnable as not materialized (
      select * from (select h.*, (%4$s) as protocol from %3$s h) h
      where shard = ? and tx not in (select unnest(?)) and not coalesce((
        select true from unnest(?) as other where substring(protocol for length(other)) = other
        limit 1), false))
    select 'group' as kind, owner::text collate "C" as name, number, renewals as counter,
      extract(epoch from clock_timestamp())::numeric as seconds, null::bytea as protocol,
      false as ended, 0::int8 as sender, (clock * 1000)::int8 as id, convert_to(%7$s, 'UTF8') as body
    from %1$s
    where shard = ? and not pg_is_in_recovery() and not current_setting('transaction_read_only')::bool
    union all
    select 'member', owner, number, renewals, lease, null, false, 0, 0, null from members
    union all (
      select 'due', tx, held, epoch, null, protocol, false, 0, 0, null from runnable
      where status = 0 and due <= ? and held not in (select number from members)
      order by due, tx limit ?)
    union all (
      select 'request', h.tx, held, epoch, null, protocol, status = 2, sender, id, request
      from %5$s i, lateral (select * from runnable where tx = i.tx limit 1) h
      where i.shard = ? and response is null
        and held not in (select number from members where number <> ?)
      order by id limit %6$s)
    union all
    select 'response', tx, 0, 0, null, null, false, sender, id, response from %5$s
    where shard = ? and sender = ? and response is not null
    """
        .formatted(
            names.epoch(),
            names.member(),
            names.head(),
            protocolSql(names),
            names.inbox(),
            REQUESTS_MAX,
            RewindGuard.SERVER);
  }

  /**
   * Returns a subquery for the encoded definition of the head {@code h}, in its current version.
   */
  private static String protocolSql(TableNames names) {
    String family = (char) CurrentVersion.FAMILY.length() + CurrentVersion.FAMILY;
    return """
    select coalesce(case when substring(id for %3$s) = decode('%4$s', 'hex') and length(id) > %3$s then (
      select overlay(id placing substring(body from %7$s for 4) from %3$s + 2 + get_byte(id, %3$s))
      from %1$s where shard = h.shard and tx = h.tx and seq > 0
        and substring(body from %5$s for 1) = decode('%6$02x', 'hex')
      order by seq desc limit 1) end, id)
    from (select substring(body for %2$s) as id from %1$s where shard = h.shard and tx = h.tx and seq = 0) begun
    """
        .formatted(
            names.log(),
            PROTOCOL_BYTES_MAX,
            family.length(),
            HexFormat.of().formatHex(family.getBytes(UTF_8)),
            CurrentVersion.TAG_OFFSET + 1,
            CurrentVersion.TAG,
            CurrentVersion.VERSION_OFFSET + 1);
  }

  /**
   * The result of a poll.
   *
   * @param newest the largest number that the shard has issued
   */
  record Result(Membership.Poll poll, long newest, boolean isFenced) {}

  private final String shard;
  private final Member member;
  private final LogClock clock;
  private final String sql;
  private final Set<String> invalidIds = ConcurrentHashMap.newKeySet();

  PollQuery(String shard, TableNames names, Member member, LogClock clock) {
    this.shard = shard;
    this.member = member;
    this.clock = clock;
    sql = sql(names);
  }

  RewindGuard.Observed<Result> run(Connection connection, Membership.Filter filter, Instant now)
      throws SQLException {
    String[] skipped =
        Stream.concat(filter.skipped().stream().map(TxId::value), invalidIds.stream())
            .toArray(String[]::new);
    byte[][] unknown =
        filter.unknownProtocols().stream().map(ProtocolId::encode).toArray(byte[][]::new);
    Rows rows = new Rows();
    Statements.forEach(
        connection,
        sql,
        rows,
        shard,
        shard,
        skipped,
        unknown,
        shard,
        Columns.seconds(now),
        filter.limit(),
        shard,
        member.number(),
        shard,
        member.number());
    RewindGuard.Row group = rows.group;
    if (group == null) {
      PostgresTables.requireWritable(connection);
      return new RewindGuard.Observed<>(null, new Result(rows.poll, 0, true));
    }
    boolean isFenced = !rows.isMember || !group.holder().equals(member.groupName());
    return new RewindGuard.Observed<>(group, new Result(rows.poll, group.number(), isFenced));
  }

  private final class Rows implements Statements.RowHandler {
    final Membership.Poll poll =
        new Membership.Poll(
            new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new HashMap<>());
    RewindGuard.@Nullable Row group;
    boolean isMember;

    @Override
    public void accept(ResultSet row) throws SQLException {
      switch (row.getString("kind")) {
        case "group" -> {
          group =
              new RewindGuard.Row(
                  new String(row.getBytes("body"), UTF_8),
                  row.getLong("number"),
                  row.getLong("counter"),
                  row.getString("name"));
          clock.followCeiling(Instant.ofEpochMilli(row.getLong("id")));
          clock.slewTowards(Columns.instant(row.getBigDecimal("seconds")));
        }
        case "member" -> {
          if (row.getString("name").equals(member.identity())) {
            isMember = true;
          } else {
            poll.peers().add(peer(row));
          }
        }
        case "due" -> candidate(row).ifPresent(poll.due()::add);
        case "request" -> {
          var id = new Membership.MessageId(row.getLong("sender"), row.getLong("id"));
          byte[] body = row.getBytes("body");
          candidate(row).ifPresent(to -> poll.requests().add(new Membership.Message(id, to, body)));
        }
        default -> poll.responses().put(row.getLong("id"), row.getBytes("body"));
      }
    }
  }

  private static Membership.Peer peer(ResultSet row) throws SQLException {
    Duration lease = Columns.duration(row.getBigDecimal("seconds"));
    return new Membership.Peer(
        row.getLong("number"),
        Member.ownerOf(row.getString("name")),
        lease,
        row.getLong("counter"));
  }

  private Optional<Membership.Candidate> candidate(ResultSet row) throws SQLException {
    String id = row.getString("name");
    try {
      return Optional.of(
          new Membership.Candidate(
              RowLocation.transaction(shard, id).read("tx", id, TxId::new),
              protocol(row.getBytes("protocol")),
              row.getLong("number"),
              row.getLong("counter"),
              row.getBoolean("ended")));
    } catch (LogDamagedException damaged) {
      invalidIds.add(id);
      LOG.error("transaction is damaged and left out: {}", damaged.getMessage());
      return Optional.empty();
    }
  }

  private static @Nullable ProtocolId protocol(byte @Nullable [] prefix) {
    try {
      return prefix == null ? null : ProtocolId.decode(ByteBuffer.wrap(prefix));
    } catch (RuntimeException reportedWhenLoaded) {
      return null;
    }
  }
}
