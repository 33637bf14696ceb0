package io.quorate.twopc;

import static java.util.Objects.requireNonNull;

import io.quorate.core.time.Ticker;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The resource manager of {@link Participant#resource}, which connects once for each call. Recovery
 * queries the participants in turn, and a broker's client may retry forever, so each call runs on a
 * thread that can be abandoned. A late call is harmless, because it only carries out a decision.
 *
 * <p>After 10 s without a response, the coordinator skips the resource until that call returns, for
 * at most a minute.
 */
final class RecoveryResource<C extends AutoCloseable> implements XaResourceManager {
  private static final Logger LOGGER = LoggerFactory.getLogger(TwoPhaseCoordinator.class);
  private static final int TIMEOUT_SECONDS = 10;

  /** While an abandoned call is running, further ones fail immediately, for at most this long. */
  private static final Duration BACKOFF = Duration.ofMinutes(1);

  private record Abandoned(Thread thread, long atNanos) {
    boolean blocksCalls() {
      return thread.isAlive() && Ticker.system().nanos() - atNanos < BACKOFF.toNanos();
    }
  }

  private final String name;
  private final Callable<C> connect;
  private final Function<C, XAResource> resource;
  private volatile @Nullable Abandoned abandoned;

  RecoveryResource(String name, Callable<C> connect, Function<C, XAResource> resource) {
    this.name = name;
    this.connect = connect;
    this.resource = resource;
  }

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
    Abandoned earlier = abandoned;
    if (earlier != null && earlier.blocksCalls()) {
      throw new SQLTimeoutException(name + ": an earlier recovery call has not returned yet");
    }
    if (earlier != null) {
      earlier.thread.interrupt(); // Otherwise a long outage would accumulate threads.
    }
    FutureTask<T> task = new FutureTask<>(() -> connectAndCall(call));
    Thread thread = Thread.ofPlatform().daemon().name("quorate-recovery-" + name).start(task);
    try {
      return task.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      Throwable cause = failed.getCause();
      throw new SQLException(
          name + ": " + (cause instanceof XAException xa ? XaErrors.text(xa) : cause), cause);
    } catch (TimeoutException | InterruptedException unanswered) {
      abandoned = new Abandoned(thread, Ticker.system().nanos());
      if (unanswered instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new SQLTimeoutException(name + ": the resource did not respond in time", unanswered);
    }
  }

  private <T> T connectAndCall(XaCall<T> call) throws Exception {
    C connection = requireNonNull(connect.call(), "connect returned null");
    try {
      return call.withResource(
          requireNonNull(resource.apply(connection), "resource returned null"));
    } finally {
      disconnect(connection);
    }
  }

  /** Only logs a failure, which must not hide the result of a commit or rollback. */
  private void disconnect(C connection) {
    try {
      connection.close();
    } catch (Throwable failed) {
      LOGGER.debug("recovery connection not closed participant={}", name, failed);
    }
  }

  @Override
  public void close() {}
}
