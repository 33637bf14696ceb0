package io.quorate.core.internal.jdbc.sql;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the errors with which a reachable database refuses the log's statements. For the
 * application's own statements, as in a barrier, the same errors can be ordinary results.
 *
 * <p>A database refuses records if a privilege is missing (SQLSTATE 42501, MySQL error 1142) or its
 * storage is full (53100, 1114). A session loses its privileges when its user is dropped after a
 * rotation, so the log retries a denied operation once on a newly borrowed connection, and evicts
 * at most one denied connection per 10 s.
 */
public final class Refusals {
  private static final String INSUFFICIENT_PRIVILEGE = "42501";
  private static final String DISK_FULL = "53100";
  private static final int MYSQL_TABLE_ACCESS_DENIED = 1142;
  private static final int MYSQL_TABLE_FULL = 1114;
  private static final int CAUSES_MAX = 8;

  private Refusals() {}

  /** Returns whether the session lacks a privilege, as it does once its user has been dropped. */
  public static boolean isDenial(Throwable failure) {
    return has(failure, INSUFFICIENT_PRIVILEGE, MYSQL_TABLE_ACCESS_DENIED);
  }

  /** Returns whether the failure is a denial, or the storage is full. */
  public static boolean isRefusal(Throwable failure) {
    return isDenial(failure) || has(failure, DISK_FULL, MYSQL_TABLE_FULL);
  }

  private static boolean has(Throwable failure, String state, int mySqlCode) {
    @Nullable Throwable each = failure;
    for (int depth = 0; each != null && depth < CAUSES_MAX; depth++, each = each.getCause()) {
      if (each instanceof SQLException sql
          && (state.equals(sql.getSQLState()) || sql.getErrorCode() == mySqlCode)) {
        return true;
      }
    }
    return false;
  }
}
