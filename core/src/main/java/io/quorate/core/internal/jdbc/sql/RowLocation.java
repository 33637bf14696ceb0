package io.quorate.core.internal.jdbc.sql;

import io.quorate.core.tx.log.jdbc.LogDamagedException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a row, so that an exception can report where an invalid value was found.
 *
 * @param row a human-readable description of the row
 */
public record RowLocation(String shard, String row) {

  /** Identifies a transaction's head. */
  public static RowLocation transaction(String shard, String tx) {
    return new RowLocation(shard, "transaction " + tx);
  }

  /** Identifies one of a transaction's records. */
  public static RowLocation record(String shard, String tx, int seq) {
    return new RowLocation(shard, "transaction " + tx + " record " + seq);
  }

  /**
   * Decodes a column's value.
   *
   * @throws LogDamagedException if {@code decoder} rejects the value
   */
  public <V extends @Nullable Object, T> T read(
      String column, V value, Function<? super V, ? extends T> decoder) {
    try {
      return decoder.apply(value);
    } catch (RuntimeException invalid) {
      throw new LogDamagedException(
          "shard %s, %s: column %s holds %s: %s".formatted(shard, row, column, value, invalid),
          invalid);
    }
  }

  /** Returns the exception for a problem with this row. */
  public LogDamagedException damaged(String problem) {
    return new LogDamagedException("shard %s, %s: %s".formatted(shard, row, problem), null);
  }
}
