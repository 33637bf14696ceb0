package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.ReusedIdException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code Pending} means that the start is durable. */
@Timeout(120)
final class DurableStartTest {
  private static final TxId ID = new TxId("order/1");

  private final CountDownLatch release = new CountDownLatch(1);
  private final SagaDefinition<String> saga =
      SagaDefinition.named("order", 1, String.class)
          .then(Step.on(String.class).pivot("charge", (context, order) -> release.await()))
          .build();
  private final TransactionLog log = new MemoryLog(Instant::now);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void without_any_wait_run_still_returns_only_after_the_start(boolean isInterrupted)
      throws Exception {
    try (var sagas = SagaCoordinator.open(log, saga)) {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
      Outcome<?> outcome = sagas.run(saga, ID, "lamp", Duration.ofDays(isInterrupted ? 1 : 0));

      assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
      assertThat(outcome).isInstanceOf(Outcome.Pending.class);
      assertThat(log.read(ID)).isNotEmpty();
      assertThatThrownBy(() -> sagas.run(saga, ID, "sofa", Duration.ZERO))
          .isInstanceOf(ReusedIdException.class);
      release.countDown();
    }
  }

  @Test
  @Tag("integration")
  void a_start_that_the_log_does_not_confirm_is_indeterminate() throws Exception {
    TransactionLog hanging =
        observed(
            log,
            (method, arguments) -> {
              if (method.equals("append")) {
                release.await();
              }
            });
    try (var sagas = SagaCoordinator.open(hanging, saga)) {
      assertThatThrownBy(() -> sagas.run(saga, ID, "lamp", Duration.ZERO))
          .isInstanceOf(IndeterminateException.class);
      release.countDown();
      assertThat(sagas.run(saga, ID, "lamp")).isInstanceOf(Outcome.Done.class);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_finished_or_parked_saga_is_never_pending_again(boolean parks) throws Exception {
    Step.Work<String> work = (context, order) -> assertThat(parks).isFalse();
    var once = Running.saga(1, Step.on(String.class).pivot("charge", work).retry(Retry.never()));
    try (var sagas = SagaCoordinator.open(log, once)) {
      sagas.run(once, ID, "lamp");

      for (int i = 0; i < 1_000; i++) {
        assertThat(sagas.run(once, ID, "lamp", Duration.ZERO))
            .isInstanceOf(parks ? Outcome.Parked.class : Outcome.Done.class);
      }
    }
  }

  @Test
  void queued_duplicates_of_a_finished_saga_share_one_read() throws Exception {
    release.countDown();
    try (var sagas = SagaCoordinator.open(log, saga)) {
      sagas.run(saga, ID, "lamp");
    }
    CountDownLatch queued = new CountDownLatch(1);
    List<String> calls = new CopyOnWriteArrayList<>();
    TransactionLog slow =
        observed(
            log,
            (method, arguments) -> {
              if (method.equals("append") || method.equals("read")) {
                calls.add(method);
                queued.await();
              }
            });
    try (var sagas = SagaCoordinator.open(slow, saga)) {
      var duplicates = Stream.generate(() -> sagas.runAsync(saga, ID, "lamp")).limit(200).toList();
      var other = sagas.runAsync(saga, ID, "sofa");
      queued.countDown();

      assertThat(duplicates).allMatch(outcome -> outcome.join() instanceof Outcome.Done);
      assertThatThrownBy(other::join).hasCauseInstanceOf(ReusedIdException.class);
      assertThat(calls).containsExactly("append", "read");
    }
  }

  @Test
  void repeating_a_start_that_is_running_here_does_not_read_the_log() throws Exception {
    List<String> calls = new CopyOnWriteArrayList<>();
    TransactionLog counting =
        observed(
            log,
            (method, arguments) -> {
              if (arguments != null && ID.equals(arguments[0]) && !isScan()) {
                calls.add(method);
              }
            });
    try (var sagas = SagaCoordinator.open(counting, saga)) {
      sagas.start(saga, ID, "lamp");
      sagas.start(saga, ID, "lamp");

      assertThat(sagas.run(saga, ID, "lamp", Duration.ZERO)).isInstanceOf(Outcome.Pending.class);
      assertThat(calls).isEmpty();
      release.countDown();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_start_that_is_repeated_with_a_new_version_leaves_the_saga_on_its_own(
      boolean migrates, @TempDir Path directory) throws Exception {
    List<String> fees = new CopyOnWriteArrayList<>();
    var steps = Step.on(String.class);
    var approval = steps.await("approval", String.class, Duration.ofDays(1));
    var first = SagaDefinition.named("order", 1, String.class).then(approval).build();
    var builder =
        SagaDefinition.named("order", 2, String.class)
            .then(approval)
            .then(steps.pivot("fee", (context, order) -> fees.add(order)));
    var second =
        (migrates
                ? builder.migrate(Migration.<String>from(1).keep("approval").add("fee"))
                : builder)
            .build();
    try (var file = FileTransactionLog.open(directory)) {
      try (var sagas = SagaCoordinator.open(file, first)) {
        sagas.start(first, ID, "lamp");
      }
      try (var sagas = SagaCoordinator.open(file, first, second)) {
        var repeated = sagas.runAsync(second, ID, "lamp");
        sagas.signal(ID, approval, "yes");

        assertThat(repeated.get()).isInstanceOf(Outcome.Done.class);
        assertThat(fees).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_request_right_after_a_lazy_end_repeats_no_step(boolean isJdbc, @TempDir Path directory)
      throws Exception {
    List<String> calls = new CopyOnWriteArrayList<>();
    var lazy =
        SagaDefinition.named("order", 1, String.class)
            .durability(Durability.START_DURABLE)
            .then(Step.on(String.class).pivot("charge", (context, order) -> calls.add(order)))
            .build();
    var database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:lazy-end;DB_CLOSE_DELAY=-1");
    var config =
        JdbcLogConfig.builder(database).createTables(true).lazyFlushAfter(Duration.ofMinutes(1));
    try (TransactionLog stored =
            isJdbc ? JdbcTransactionLog.open(config.build()) : FileTransactionLog.open(directory);
        var sagas = SagaCoordinator.open(stored, lazy)) {
      sagas.run(lazy, ID, "lamp");
      for (int i = 0; i < 20; i++) {
        assertThat(sagas.cancel(ID, "too late").get().outcome()).isInstanceOf(Outcome.Done.class);
      }
    }
    assertThat(calls).hasSize(1);
  }

  /** A coordinator that has just opened scans the unfinished sagas in the background. */
  private static boolean isScan() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(".LogScan")));
  }

  /** Returns a log that calls {@code before} with the name and arguments of each method. */
  static TransactionLog observed(TransactionLog log, Observer before) {
    return (TransactionLog)
        Proxy.newProxyInstance(
            TransactionLog.class.getClassLoader(),
            new Class<?>[] {TransactionLog.class},
            (self, method, arguments) -> {
              before.accept(method.getName(), arguments);
              try {
                return method.invoke(log, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
            });
  }

  interface Observer {
    void accept(String method, Object[] arguments) throws Exception;
  }
}
