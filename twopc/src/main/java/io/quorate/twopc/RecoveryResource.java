package io.quorate.twopc;

import static java.util.Objects.requireNonNull;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.Callable;
import java.util.function.Function;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resource manager of {@link Participant#resource}, which connects once for each call. */
record RecoveryResource<C extends AutoCloseable>(
    String name, Callable<C> connect, Function<C, XAResource> resource)
    implements XaResourceManager {
  private static final Logger LOGGER = LoggerFactory.getLogger(TwoPhaseCoordinator.class);

  @Override
  public Connection connection() throws SQLException {
    throw notADatabase();
  }

  @Override
  public Branch begin(BranchId id, String participant) throws SQLException {
    throw notADatabase();
  }

  private SQLException notADatabase() {
    return new SQLFeatureNotSupportedException(
        "participant: %s is for recovery only and has no JDBC connection; enlist its XAResource instead"
              .formatted(name));
  }

  @Override
  public <T> T withResource(XaCall<T> call) throws SQLException {
    try {
      C connection = requireNonNull(connect.call(), "connect returned null");
      try {
        return call.withResource(
            requireNonNull(resource.apply(connection), "resource returned null"));
      } finally {
        disconnect(connection);
      }
    } catch (XAException failed) {
      throw new SQLException(name + ": " + XaErrors.text(failed), failed);
    } catch (Throwable failed) {
      keepInterrupt(failed);
      throw new SQLException(name + ": " + failed, failed);
    }
  }

  /** Only logs a failure, which must not hide the result of a commit or rollback. */
  private void disconnect(C connection) {
    try {
      connection.close();
    } catch (Throwable failed) {
      keepInterrupt(failed);
      LOGGER.debug("recovery connection not closed participant={}", name, failed);
    }
  }

  private static void keepInterrupt(Throwable failed) {
    if (failed instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {}
}
