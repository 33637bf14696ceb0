package io.quorate.core.internal.jdbc.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Inserts rows with few statements of bounded size. A JDBC batch would take a round trip per row.
 */
public final class MultiRowInsert {
  private static final int BYTES_MAX = 256 << 10;
  private static final int BYTES_PER_VALUE = 16;

  private final Connection connection;
  private final String target;
  private final String suffix;
  private final List<@Nullable Object> cells = new ArrayList<>();
  private int rows;
  private long bytes;

  /** The target is a table with its columns; the suffix follows the values. */
  public MultiRowInsert(Connection connection, String target, String suffix) {
    this.connection = connection;
    this.target = target;
    this.suffix = suffix;
  }

  /** Buffers a row, after sending the earlier ones if the statement would be too large. */
  public void add(@Nullable Object... row) throws SQLException {
    long size = 0;
    for (Object cell : row) {
      size +=
          BYTES_PER_VALUE
              + switch (cell) {
                case byte[] body -> body.length;
                case String text -> text.length();
                case null, default -> 0;
              };
    }
    if (bytes + size > BYTES_MAX) {
      flush();
    }
    for (Object cell : row) {
      cells.add(cell);
    }
    rows++;
    bytes += size;
  }

  /** Sends the buffered rows. */
  public void flush() throws SQLException {
    if (rows == 0) {
      return;
    }
    String row = "(?" + ",?".repeat(cells.size() / rows - 1) + ")";
    try (PreparedStatement insert =
        connection.prepareStatement(
            "insert into " + target + " values " + row + ("," + row).repeat(rows - 1) + suffix)) {
      for (int i = 0; i < cells.size(); i++) {
        insert.setObject(i + 1, cells.get(i));
      }
      insert.executeUpdate();
    }
    cells.clear();
    rows = 0;
    bytes = 0;
  }
}
