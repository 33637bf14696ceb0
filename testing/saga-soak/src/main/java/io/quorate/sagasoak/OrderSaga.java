package io.quorate.sagasoak;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.Steps;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * The audited saga. Every action and compensation passes the barrier and appends a row to the table
 * {@code effect}, which has no unique key that could hide a duplicate.
 */
final class OrderSaga {
  static final List<String> STEPS = List.of("reserve", "charge", "ship", "notify");
  static final Duration SLOW_STEP = Duration.ofMillis(800);
  static final int POISON_EXIT_CODE = 42;

  /** Above {@code evictAfter}, so that a saga loses its owner during the backoff. */
  private static final Duration BACKOFF = Duration.ofMillis(2_500);

  private static final Retry RETRY = Retry.exponential(BACKOFF, BACKOFF).jitter(0).attempts(1_000);

  private final Barrier barrier;
  private final DataSource database;
  private final String instance;
  private final String release;

  OrderSaga(DataSource database, String instance, String release) throws SQLException {
    try (Connection connection = database.getConnection()) {
      barrier = barrier(connection);
    }
    this.database = database;
    this.instance = instance;
    this.release = release;
  }

  private static Barrier barrier(Connection connection) throws SQLException {
    return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")
        ? Barrier.postgres()
        : Barrier.mysql();
  }

  static void createTables(DataSource database) throws SQLException {
    try (Connection connection = database.getConnection()) {
      barrier(connection).createTable(connection);
      Sql.execute(
          connection,
          "create table effect (seq serial, tx text, step text, is_undo boolean, instance text,"
              + " version text)");
      Sql.execute(connection, "create table hold (id int)");
      Sql.execute(connection, "create table request (tx varchar(40), reply_to text)");
      Sql.execute(connection, "create index request_tx on request (tx)");
    }
  }

  SagaDefinition<String> definition(int version) {
    return ship(reserveAndCharge("order", version));
  }

  /** Returns the definition of signalled orders. */
  SagaDefinition<String> signalled() {
    return ship(reserveAndCharge("signalled-order", 1).then(approval()));
  }

  /** Returns the definition of orders that wait for a reply, without a timeout in the soak test. */
  SagaDefinition<String> replied() {
    var quote =
        Step.on(String.class)
            .request("quote", Codec.bytes(), this::publish, (_, _, _) -> {})
            .replyTimeout(Duration.ofDays(2));
    return ship(reserveAndCharge("replied-order", 1).then(quote));
  }

  private void publish(StepContext context, String id) throws SQLException {
    try (Connection connection = database.getConnection()) {
      Sql.execute(connection, "insert into request values (?, ?)", id, context.key());
    }
  }

  /** Returns the key of an order's request, once it has been published. */
  Optional<String> requestOf(Order order) throws SQLException {
    String query = "select reply_to from request where tx = '%s'".formatted(order);
    return new Sql(database).strings(query).stream().findFirst();
  }

  /**
   * Returns a step that waits for a signal. Its timeout is longer than any soak test, so a lost
   * signal leaves the saga unfinished.
   */
  static Step<String, String> approval() {
    return Step.on(String.class).await("approval", String.class, Duration.ofDays(2));
  }

  private SagaBuilder<String> reserveAndCharge(String name, int version) {
    return SagaDefinition.named(name, version, String.class)
        .then(
            compensatable("reserve", (context, id) -> apply(context, false))
                .lock(id -> Order.parse(id).lock()))
        .then(compensatable("charge", this::charge));
  }

  private SagaDefinition<String> ship(SagaBuilder<String> charged) {
    Steps<String> steps = Step.on(String.class);
    return charged
        .then(
            steps
                .pivotCall("ship", Codec.bytes(), (context, id) -> apply(context, false))
                .retry(RETRY))
        .then(
            steps
                .retriableCall("notify", Codec.bytes(), (context, id) -> apply(context, false))
                .retry(RETRY))
        .build();
  }

  private Step<String, byte[]> compensatable(String name, Step.Call<String> action) {
    return Step.on(String.class)
        .compensatableCall(name, Codec.bytes(), action, (context, id, result) -> undo(context, id))
        .retry(RETRY)
        .undoRetry(RETRY);
  }

  private Verdict charge(StepContext context, String id) throws SQLException, InterruptedException {
    switch (Order.parse(id).kind()) {
      case POISON -> Runtime.getRuntime().halt(POISON_EXIT_CODE);
      case CANCELLED -> Thread.sleep(SLOW_STEP);
      case LOCKED -> Thread.sleep(SLOW_STEP.dividedBy(4));
      case RETRIED -> {
        return loseFirstResponse(context, apply(context, false));
      }
      case HELD, NEW_VERSION -> {
        if (new Sql(database).count("hold") > 0) {
          return new Verdict.Ongoing(SLOW_STEP);
        }
      }
      case PLAIN, REFUSED, UNDO_RETRIED, SIGNALLED, REPLIED -> {}
    }
    return apply(context, false);
  }

  private Verdict undo(StepContext context, String id) {
    Verdict verdict = apply(context, true);
    return Order.parse(id).kind() == Order.Kind.UNDO_RETRIED
        ? loseFirstResponse(context, verdict)
        : verdict;
  }

  private static Verdict loseFirstResponse(StepContext context, Verdict verdict) {
    return context.attempt() == 1 ? new Verdict.Unknown("the response was lost") : verdict;
  }

  private Verdict apply(StepContext context, boolean isUndo) {
    String id = context.tx().value();
    String step = context.branch().branch();
    return barrier.execute(
        database,
        context.branch(),
        connection -> {
          Sql.execute(
              connection,
              "insert into effect (tx, step, is_undo, instance, version) values (?, ?, ?, ?, ?)",
              id,
              step,
              isUndo,
              instance,
              release);
          if (step.equals("ship") && Order.parse(id).isRefused()) {
            throw new Refusal("out of stock");
          }
          return new byte[0];
        });
  }
}
