package io.quorate.saga;

import static java.time.ZoneOffset.UTC;

import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** One instance of an application that uses all {@link Recipes}, with its data in a database. */
final class RecipeApplication extends Recipes {
  enum Moment {
    BEFORE,
    AFTER
  }

  /** Is told of each method of the application before and after its effect, and may throw. */
  volatile BiConsumer<String, Moment> faults = (method, moment) -> {};

  volatile boolean declinesCards;

  /** The batch's row that its participant refuses; 0 for none. */
  volatile long refusedRow;

  final Step<String, String> approval = steps.await("approval", String.class, Duration.ofDays(14));

  private final DataSource database;
  private final Barrier barrier;
  private final Supplier<SagaCoordinator> sagas;
  private final InstantSource clock;

  RecipeApplication(
      DataSource database, Barrier barrier, Supplier<SagaCoordinator> sagas, InstantSource clock) {
    this.database = database;
    this.barrier = barrier;
    this.sagas = sagas;
    this.clock = clock;
  }

  /** Creates subscription 1, which is due, order 7, and a batch of rows. */
  void createTables(int rows) throws SQLException {
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    sql("create table effects (kind varchar(20), subject varchar(50), n serial)");
    sql(
        "create table subscriptions (id bigint, active boolean, due timestamp with time zone,"
            + " attempt int)");
    sql("insert into subscriptions values (1, true, ?, 0)", now());
    sql("create table batch (id bigint primary key)");
    sql("insert into batch select * from generate_series(1, " + rows + ")");
  }

  /** Opens a payment session, and ships once the order is approved. */
  SagaDefinition<String> order() {
    Step<String, String> session =
        steps.compensatable(
            "session",
            String.class,
            (call, order) -> {
              once("openSession", call, order);
              return "https://pay.example/" + order;
            },
            (call, order, url) -> once("closeSession", call, order));
    return SagaDefinition.named("order", 1, String.class)
        .then(session)
        .then(ask())
        .then(approval)
        .then(steps.pivot("ship", (call, order) -> once("ship", call, order)))
        .build();
  }

  List<SagaDefinition<?>> definitions() {
    return List.of(renewal(1), renewal(2), order(), reminders(), page());
  }

  /** Returns the subjects of a method's effects, oldest first. */
  List<String> effects(String method) throws SQLException {
    return sql("select subject from effects where kind = ? order by n", method);
  }

  @Override
  SagaCoordinator sagas() {
    faults.accept("sagas", Moment.BEFORE);
    return sagas.get();
  }

  @Override
  Instant now() {
    return clock.instant();
  }

  @Override
  List<Renewal> query(String sql, Object... values) throws SQLException {
    return observed("query", sql, values).stream()
        .map(row -> row.split(" ", -1))
        .map(row -> new Renewal(Long.parseLong(row[0]), Integer.parseInt(row[1])))
        .toList();
  }

  @Override
  void update(String sql, Object... values) throws SQLException {
    observed("update", sql, values);
  }

  @Override
  void charge(StepContext call, Renewal renewal) {
    once("charge", call, now().toString(), declinesCards);
  }

  @Override
  void remind(StepContext call, String order) {
    once("remind", call, order);
  }

  @Override
  void escalate(StepContext call, String order) {
    once("escalate", call, order);
  }

  @Override
  List<Long> idsAfter(long after, int limit) throws SQLException {
    return observed(
            "idsAfter", "select id from batch where id > ? order by id limit ?", after, limit)
        .stream()
        .map(Long::valueOf)
        .toList();
  }

  @Override
  void send(StepContext call, Long id) {
    once("send", call, id.toString(), id == refusedRow);
  }

  @Override
  void finish(StepContext call, String run) {
    once("finish", call, run);
  }

  private void once(String method, StepContext call, String subject) {
    once(method, call, subject, /* refuses= */ false);
  }

  /** Records an effect behind the barrier. */
  private void once(String method, StepContext call, String subject, boolean refuses) {
    faults.accept(method, Moment.BEFORE);
    Verdict verdict =
        barrier.execute(
            database,
            call.branch(),
            connection -> {
              if (refuses) {
                throw new Refusal("declined");
              }
              run(connection, "insert into effects (kind, subject) values (?, ?)", method, subject);
              return new byte[0];
            });
    faults.accept(method, Moment.AFTER);
    if (!(verdict instanceof Verdict.Ok)) {
      throw verdict instanceof Verdict.No no
          ? new Refusal(no.reason())
          : new IllegalStateException(verdict.toString());
    }
  }

  private List<String> observed(String method, String sql, @Nullable Object... values)
      throws SQLException {
    faults.accept(method, Moment.BEFORE);
    List<String> rows = sql(sql, values);
    faults.accept(method, Moment.AFTER);
    return rows;
  }

  /** Runs a statement, and returns its rows, each with spaces between its columns. */
  List<String> sql(String sql, @Nullable Object... values) throws SQLException {
    try (Connection connection = database.getConnection()) {
      return run(connection, sql, values);
    }
  }

  private static List<String> run(Connection connection, String sql, @Nullable Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(
            i + 1, values[i] instanceof Instant time ? time.atOffset(UTC) : values[i]);
      }
      List<String> all = new ArrayList<>();
      try (ResultSet rows = statement.execute() ? statement.getResultSet() : null) {
        while (rows != null && rows.next()) {
          boolean isPair = rows.getMetaData().getColumnCount() == 2;
          all.add(isPair ? rows.getString(1) + " " + rows.getString(2) : rows.getString(1));
        }
      }
      return all;
    }
  }
}
