package io.quorate.testkit.host;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import io.quorate.testkit.log.FaultyDataSource;
import io.quorate.twopc.TwoPhaseConfig;
import io.quorate.twopc.TwoPhaseCoordinator;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * Adapts a saga, TCC or two-phase coordinator for the contract tests. Its test transaction makes a
 * participant call after the commit decision, which a test can fail to keep it pending.
 *
 * @param run runs that transaction, and blocks until it has an outcome
 */
record CoordinatorUnderTest(
    Callable<Outcome<?>> run,
    Function<TxId, Optional<? extends Outcome<?>>> outcome,
    Supplier<CoordinatorState> state,
    Supplier<Operator> operator,
    Runnable close) {
  private static final TxId ID = new TxId("order/1");
  private static final Duration HOUR = Duration.ofHours(1);

  /** The ways to create a coordinator. */
  enum Mode {
    SAGA_OPEN,
    SAGA_JOIN,
    SAGA_SHARE,
    TEST_SAGAS,
    TCC_OPEN,
    TCC_SHARE,
    TWO_PHASE_OPEN,
    TWO_PHASE_SHARE
  }

  /** Creates a coordinator that runs {@code lastCall} for the call after the decision. */
  static CoordinatorUnderTest create(
      Mode mode,
      JoinableLog log,
      RuntimeConfig config,
      DataSource database,
      FaultyDataSource.SqlAction lastCall)
      throws Exception {
    TccConfig tcc = TccConfig.defaults().withRuntime(config);
    TwoPhaseConfig twoPhase =
        TwoPhaseConfig.named("c" + UUID.randomUUID().toString().substring(0, 8))
            .withRuntime(config)
            .withCommitWait(HOUR);
    var saga = saga(lastCall);
    var seats = seats(lastCall);
    var first = store("first", database, () -> {});
    var second = store("second", database, lastCall);
    return switch (mode) {
      case SAGA_OPEN -> of(SagaCoordinator.open(log, config, saga), saga);
      case SAGA_JOIN -> of(SagaCoordinator.join(log, config, saga), saga);
      case SAGA_SHARE -> of(SagaCoordinator.share(log, config, saga), saga);
      case TEST_SAGAS -> of(TestSagas.open(saga).coordinator(), saga);
      case TCC_OPEN -> of(TccCoordinator.open(log, tcc, seats), seats);
      case TCC_SHARE -> of(TccCoordinator.share(log, tcc, seats), seats);
      case TWO_PHASE_OPEN ->
          of(TwoPhaseCoordinator.open(log, twoPhase, first, second), List.of(first, second));
      case TWO_PHASE_SHARE ->
          of(TwoPhaseCoordinator.share(log, twoPhase, first, second), List.of(first, second));
    };
  }

  /** The backoff is long enough for the saga to be evicted. */
  private static SagaDefinition<String> saga(FaultyDataSource.SqlAction lastCall) {
    var steps = Step.on(String.class);
    return SagaDefinition.named("order", 1, String.class)
        .then(steps.pivot("charge", (call, order) -> {}))
        .then(
            steps
                .retriable("ship", (call, order) -> lastCall.run())
                .retry(Retry.exponential(HOUR, HOUR)))
        .build();
  }

  private static Participant<String, String> seats(FaultyDataSource.SqlAction lastCall) {
    return Participant.named("seats", String.class, String.class)
        .calls((ref, seat) -> {
          if (ref.phase() == Phase.CONFIRM) {
            lastCall.run();
          }
          return new Verdict.Ok(new byte[0]);
        });
  }

  private static io.quorate.twopc.Participant store(
      String name, DataSource database, FaultyDataSource.SqlAction lastCall) {
    FaultyDataSource source = new FaultyDataSource(database, () -> Duration.ZERO);
    source.onStatement((connection, sql) -> {
      if (sql.toLowerCase(Locale.ROOT).contains("commit prepared")) {
        lastCall.run();
      }
    });
    return io.quorate.twopc.Participant.postgres(name, source);
  }

  private static CoordinatorUnderTest of(SagaCoordinator sagas, SagaDefinition<String> saga) {
    return new CoordinatorUnderTest(
        () -> sagas.run(saga, ID, "lamp"),
        sagas::outcome,
        sagas::state,
        sagas::operator,
        sagas::close);
  }

  private static CoordinatorUnderTest of(TccCoordinator tcc, Participant<String, String> seats) {
    return new CoordinatorUnderTest(
        () -> tcc.run(ID, HOUR, seats.with("7A")),
        tcc::outcome,
        tcc::state,
        tcc::operator,
        tcc::close);
  }

  private static CoordinatorUnderTest of(
      TwoPhaseCoordinator twoPhase, List<io.quorate.twopc.Participant> stores) {
    Callable<Outcome<?>> run =
        () ->
            twoPhase.run(tx -> {
              for (var store : stores) {
                try (Statement insert = tx.connection(store).createStatement()) {
                  insert.execute("insert into booking default values");
                }
              }
              return "booked";
            });
    return new CoordinatorUnderTest(
        run, twoPhase::outcome, twoPhase::state, twoPhase::operator, twoPhase::close);
  }
}
