package io.quorate.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.core.tx.remote.http.TxHttp;
import io.quorate.harness.Postgres;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** The behaviour of {@link Barrier#executeIn} on every framework that hands out its connection. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class FrameworkContract {
  static final BranchRef TRY = ref(Phase.TRY);
  private static final Duration HANG = Duration.ofMinutes(3);

  final Barrier barrier = Barrier.postgres();
  final PGSimpleDataSource database = Postgres.shared().newDatabase();
  private final Jdbi sql = Jdbi.create(database);

  @TempDir Path directory;

  FrameworkContract() throws SQLException {
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    sql.useHandle(handle ->
        handle.execute(
            "create table product as select 'lamp' as item, 100 as stock, 0::bigint as"
                + " version"));
  }

  /** Changes the stock behind the barrier, and then runs {@code last} as part of the same work. */
  abstract Verdict change(BranchRef ref, int amount, Runnable last);

  private static BranchRef ref(Phase phase) {
    return new BranchRef(new TxId("a"), "reserve", phase, 1, new Epoch("test", 1), Instant.EPOCH);
  }

  Verdict call(BranchRef ref) {
    return change(ref, ref.phase() == Phase.TRY ? -1 : 1, () -> {});
  }

  int stock() {
    return sql.withHandle(
        handle -> handle.select("select stock from product").mapTo(Integer.class).one());
  }

  /** Asserts that a try within this scope is rejected, instead of waiting for its own row. */
  void assertRejectedWithin(Consumer<Runnable> scope) {
    assertThatIllegalStateException()
        .isThrownBy(() -> scope.accept(() -> call(TRY)))
        .withMessageStartingWith("transactions: left its transaction open");

    assertThat(call(TRY)).isInstanceOf(Verdict.Ok.class);
    assertThat(stock()).isEqualTo(99);
  }

  @Test
  void duplicates_of_a_try_and_of_its_cancel_apply_once() {
    for (Phase phase : new Phase[] {Phase.TRY, Phase.TRY, Phase.CANCEL, Phase.CANCEL}) {
      assertThat(call(ref(phase))).isInstanceOf(Verdict.Ok.class);
      assertThat(stock()).isEqualTo(phase == Phase.TRY ? 99 : 100);
    }
  }

  @Test
  void work_that_fails_is_rolled_back_and_applied_once_by_its_retry() {
    var failure = new IllegalArgumentException("broken");
    Runnable fails =
        () -> {
          throw failure;
        };

    assertThatThrownBy(() -> change(TRY, -1, fails)).isSameAs(failure);
    assertThat(stock()).isEqualTo(100);

    assertThat(call(TRY)).isInstanceOf(Verdict.Ok.class);
    assertThat(stock()).isEqualTo(99);
  }

  @Test
  void work_that_throws_an_error_is_rolled_back_too() {
    var error = new NoClassDefFoundError("broken");
    Runnable fails =
        () -> {
          throw error;
        };

    assertThatThrownBy(() -> change(TRY, -1, fails)).isSameAs(error);

    assertThat(call(TRY)).isInstanceOf(Verdict.Ok.class);
    assertThat(stock()).isEqualTo(99);
  }

  @Test
  void refused_work_is_rolled_back_and_stays_refused() {
    Runnable refuses =
        () -> {
          throw new Refusal("sold out");
        };

    assertThat(change(TRY, -1, refuses)).isEqualTo(new Verdict.No("sold out"));
    assertThat(call(TRY)).isEqualTo(new Verdict.No("sold out"));
    assertThat(call(ref(Phase.CANCEL))).isInstanceOf(Verdict.Ok.class);
    assertThat(stock()).isEqualTo(100);
  }

  @Test
  void sixty_competing_orders_are_all_done() throws Exception {
    assertSixtyOrdersAreDone((step, order) -> call(step.branch()));
  }

  @Test
  void sixty_competing_orders_are_all_done_over_http() throws Exception {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
    var uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        var inventory = HttpParticipant.builder(uri).connectTimeout(HANG).build()) {
      server.setExecutor(threads);
      server.createContext("/", TxHttp.participant((ref, body) -> call(ref)));
      server.start();
      assertSixtyOrdersAreDone((step, order) -> inventory.call(step.branch(), new byte[0], HANG));
    } finally {
      server.stop(0);
    }
  }

  /** Runs the orders with the default retries and the default retry window. */
  private void assertSixtyOrdersAreDone(Step.Work<String> work) throws Exception {
    var saga =
        SagaDefinition.named("checkout", 1, String.class)
            .guarded()
            .then(Step.on(String.class).compensatable("reserve", work, work))
            .build();
    try (var log = FileTransactionLog.open(directory);
        var sagas = SagaCoordinator.open(log, saga);
        var callers = Executors.newVirtualThreadPerTaskExecutor()) {
      var orders =
          IntStream.range(0, 60)
              .<Callable<Outcome<?>>>mapToObj(
                  n -> () -> sagas.run(saga, new TxId("order-" + n), "lamp", HANG))
              .toList();

      assertThat(callers.invokeAll(orders))
          .allSatisfy(order -> assertThat(order.get()).isInstanceOf(Outcome.Done.class));
    }
    assertThat(stock()).isEqualTo(40);
  }
}
