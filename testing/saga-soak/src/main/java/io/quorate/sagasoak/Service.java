package io.quorate.sagasoak;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A process that runs orders. It also runs on the jars of an earlier release, so it must use only
 * released API, and nothing of the harness.
 */
final class Service {
  private final JoinableLog log;
  private final SagaDefinition<String> version1;
  private final SagaDefinition<String> version2;
  private final @Nullable SagaDefinition<String> signalled;
  private final @Nullable SagaDefinition<String> replied;
  private final OrderSaga orders;
  private final SagaCoordinator sagas;

  private Service(JoinableLog log, RuntimeConfig config, OrderSaga orders, boolean shares) {
    this.log = log;
    this.orders = orders;
    version1 = orders.definition(1);
    version2 = orders.definition(2);
    if (shares) {
      signalled = orders.signalled();
      replied = orders.replied();
      sagas = SagaCoordinator.share(log, config, version1, version2, signalled, replied);
    } else {
      signalled = null;
      replied = null;
      sagas = SagaCoordinator.join(log, config, version1);
    }
  }

  /** Takes a name, a JDBC URL, the lease, {@code share} or {@code join}, and the release's name. */
  public static void main(String[] arguments) throws Exception {
    String name = arguments[0];
    String url = arguments[1];
    RuntimeConfig config = RuntimeConfig.defaults().withLease(Duration.parse(arguments[2]));
    boolean shares = arguments[3].equals("share");
    try (HikariDataSource logPool = Sql.pool(url, 8);
        HikariDataSource stepPool = Sql.pool(url, 8);
        JdbcTransactionLog log =
            JdbcTransactionLog.open(JdbcLogConfig.builder(logPool).createTables(true).build())) {
      Service service =
          new Service(log, config, new OrderSaga(stepPool, name, arguments[4]), shares);
      try (service.sagas;
          Transfers transfers = new Transfers(log, config, shares)) {
        Requests.serve((verb, words) ->
            switch (verb) {
              case "active" -> service.sagas.holdsLog();
              case "run" -> service.run(Order.parse(words.get(0)), Duration.parse(words.get(1)));
              case "cancel" -> service.cancel(Order.parse(words.get(0)));
              case "signal" -> service.signal(Order.parse(words.get(0)));
              case "reply" -> service.reply(Order.parse(words.get(0)));
              case "open-transfers" -> transfers.open(words);
              case "transfer" -> transfers.run(words.get(0));
              default -> throw new IllegalArgumentException(verb + ": unknown request");
            });
      }
    }
  }

  private Object run(Order order, Duration wait) throws LogFullException {
    SagaDefinition<String> saga =
        switch (order.kind()) {
          case NEW_VERSION -> version2;
          case SIGNALLED -> Objects.requireNonNull(signalled);
          case REPLIED -> Objects.requireNonNull(replied);
          default -> version1;
        };
    Status status = Status.of(sagas.run(saga, order.id(), order.toString(), wait));
    // A wait can expire before the start is durable, which is no acknowledgement.
    return status == Status.UNDECIDED && log.head(order.id()).isEmpty()
        ? Requests.FAILED + "not logged yet"
        : status;
  }

  /** Sends the approval. Its acceptance implies nothing about the saga's progress. */
  private Status signal(Order order) {
    sagas.signal(order.id(), OrderSaga.approval(), "approved");
    return Status.UNDECIDED;
  }

  /** Replies to the order's request, as the consumer of a broker would. */
  private Object reply(Order order) throws SQLException {
    Optional<String> key = orders.requestOf(order);
    return key.isPresent() && sagas.reply(key.get(), new Verdict.Ok(new byte[0]))
        ? Status.UNDECIDED
        : Requests.FAILED + "not requested yet";
  }

  private Status cancel(Order order) throws ExecutionException, InterruptedException {
    return Status.of(sagas.cancel(order.id(), "cancelled by the customer").get().outcome());
  }
}
