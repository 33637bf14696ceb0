package io.quorate.resilience;

import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes the exceptions of JDBC, Jedis and Lettuce, none of which has to be present. */
final class StoreErrors {
  private static final boolean HAS_SQL = ModuleLayer.boot().findModule("java.sql").isPresent();

  /**
   * The SQLSTATE prefixes of database failures, in order: connection, resources, operator
   * intervention, system error, internal error, read-only transaction and lock timeout.
   */
  private static final Pattern SQL_FAILURE = Pattern.compile("08|53|57|58|XX|25006|55P03");

  /**
   * The SQLSTATE classes of caller errors, in order: unsupported feature, cardinality, data,
   * constraint, authorization, syntax or access rule, and errors raised by PL/pgSQL.
   */
  private static final Pattern SQL_CALLER_ERROR = Pattern.compile("0A|21|22|23|28|42|P0");

  private static final Pattern REDIS_FAILURE =
      Pattern.compile(
          "(LOADING|BUSY|OOM|READONLY|MISCONF|CLUSTERDOWN|MASTERDOWN|TRYAGAIN|NOREPLICAS) |ERR max"
              + " number of clients");
  private static final Pattern NO_CONNECTION =
      Pattern.compile(
          "Currently not connected|Connection (is )?(closed|disconnected)|Request queue size"
              + " exceeded|Could not get a resource");

  /** The error codes for a lock timeout and a read-only server, which have no specific SQLSTATE. */
  private static final Set<Integer> MARIADB_FAILURES = Set.of(1205, 1290);

  private StoreErrors() {}

  /**
   * Returns {@code FAILURE}, {@code CALLER_ERROR}, or null for an exception that it does not know.
   */
  static Classification.@Nullable Kind kindOf(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    for (Class<?> type = failure.getClass(); type != null; type = type.getSuperclass()) {
      switch (type.getName()) {
        case "redis.clients.jedis.exceptions.JedisConnectionException",
            "redis.clients.jedis.exceptions.JedisClusterOperationException",
            "io.lettuce.core.RedisConnectionException" -> {
          return Classification.Kind.FAILURE;
        }
        case "redis.clients.jedis.exceptions.JedisDataException",
            "io.lettuce.core.RedisCommandExecutionException" -> {
          return REDIS_FAILURE.matcher(message).lookingAt()
              ? Classification.Kind.FAILURE
              : Classification.Kind.CALLER_ERROR;
        }
        case "io.lettuce.core.RedisException", "redis.clients.jedis.exceptions.JedisException" -> {
          return NO_CONNECTION.matcher(message).lookingAt() ? Classification.Kind.FAILURE : null;
        }
        default -> {}
      }
    }
    return HAS_SQL ? Sql.kindOf(failure) : null;
  }

  private static final class Sql {
    static Classification.@Nullable Kind kindOf(Throwable failure) {
      if (!(failure instanceof java.sql.SQLException sql)) {
        return null;
      }
      if (sql instanceof java.sql.SQLDataException) {
        return Classification.Kind.CALLER_ERROR;
      }
      String state = sql.getSQLState();
      if (state == null
          || state.length() < 2
          || SQL_FAILURE.matcher(state).lookingAt()
          || (state.equals("HY000") && MARIADB_FAILURES.contains(sql.getErrorCode()))
          || sql instanceof java.sql.SQLNonTransientConnectionException) {
        return Classification.Kind.FAILURE;
      }
      return SQL_CALLER_ERROR.matcher(state).lookingAt() ? Classification.Kind.CALLER_ERROR : null;
    }
  }
}
