package io.quorate.core.internal.jdbc.query;

import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.sql.Columns;
import io.quorate.core.internal.jdbc.sql.Statements;
import io.quorate.core.internal.tx.CurrentVersion;
import io.quorate.core.internal.tx.Membership;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.ProtocolId;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads heads together with the {@link CurrentVersion} of their definition. */
public record VersionedHeads(String shard, TableNames names) {
  private static final int PROTOCOL_BYTES_MAX = 2 * ProtocolId.NAME_BYTES_MAX + 6;

  /** A head. Its ID is not validated, so that a page can continue after a corrupt row. */
  public record Row(
      String tx,
      BigDecimal due,
      long holder,
      long token,
      boolean isParked,
      BigDecimal started,
      @Nullable ProtocolId definition) {
    /** Returns empty if the ID is invalid. */
    public Optional<Membership.Candidate> candidate() {
      try {
        return Optional.of(
            new Membership.Candidate(new TxId(tx), definition, holder, token, false));
      } catch (IllegalArgumentException reportedByOtherQueries) {
        return Optional.empty();
      }
    }
  }

  /**
   * Returns the rows that an index finds for a condition, which may end with an order and a limit.
   */
  public List<Row> query(Connection connection, String index, String condition, List<?> values)
      throws SQLException {
    String sql =
        """
        select tx, due, held, epoch, status, started,
          (select substr(body, 1, %3$s) from %2$s l where l.shard = h.shard and l.tx = h.tx and l.seq = 0),
          (select substr(body, %4$s, 4) from %2$s l where l.shard = h.shard and l.tx = h.tx and l.seq > 0
            and substr(body, %5$s, 1) = ? order by l.seq desc %6$s)
        from %1$s where shard = ? and %7$s
        """
            .formatted(
                names.dialect().indexed(names.head() + " h", index),
                names.log(),
                PROTOCOL_BYTES_MAX,
                CurrentVersion.VERSION_OFFSET + 1,
                CurrentVersion.TAG_OFFSET + 1,
                names.dialect().limit(1),
                condition);
    List<Object> parameters = new ArrayList<>(List.of(new byte[] {CurrentVersion.TAG}, shard));
    parameters.addAll(values);
    return Statements.query(
        connection,
        sql,
        row ->
            new Row(
                row.getString(1),
                row.getBigDecimal(2),
                row.getLong(3),
                row.getLong(4),
                row.getInt(5) == Columns.code(TxHead.Status.PARKED),
                row.getBigDecimal(6),
                definition(row.getBytes(7), row.getBytes(8))),
        parameters.toArray());
  }

  private static @Nullable ProtocolId definition(
      byte @Nullable [] begin, byte @Nullable [] migratedTo) {
    try {
      ProtocolId first = begin == null ? null : ProtocolId.decode(ByteBuffer.wrap(begin));
      return first == null || migratedTo == null || !first.family().equals(CurrentVersion.FAMILY)
          ? first
          : new ProtocolId(first.family(), first.name(), ByteBuffer.wrap(migratedTo).getInt());
    } catch (RuntimeException reportedWhenLoaded) {
      return null;
    }
  }
}
