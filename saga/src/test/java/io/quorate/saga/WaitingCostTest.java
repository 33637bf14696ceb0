package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Prints the cost of backlogs and replies on PostgreSQL, with default settings. The runs of
 * compared configurations are interleaved.
 */
@Tag("long")
@Timeout(900)
class WaitingCostTest extends LongRunning {
  private static final int BACKLOG = 50_000;
  private static final int TURNS = 9;
  private static final Verdict OK = new Verdict.Ok(new byte[0]);
  private final Step<String, Void> request =
      steps.request("ask", Void.class, (c, input) -> {}, (c, input, done) -> {});
  private final SagaDefinition<String> reminder =
      SagaDefinition.named("reminder", 1, String.class)
          .then(steps.sleep("pause", Duration.ofSeconds(3)))
          .then(
              steps.pivot(
                  "mail",
                  (c, input) -> {
                    calls.add("mail");
                    LockSupport.parkNanos(600_000_000);
                  }))
          .build();
  private final AtomicInteger ids = new AtomicInteger();

  private JdbcTransactionLog log(String shard) throws SQLException {
    return opened(JdbcTransactionLog.open(JdbcLogConfig.builder(server()).shard(shard).build()));
  }

  private TxId nextId() {
    return new TxId("new/" + ids.incrementAndGet());
  }

  private static double millisSince(long nanos) {
    return (Ticker.system().nanos() - nanos) / 1e6;
  }

  /** Returns a log in which copies of one reminder are due. */
  private JdbcTransactionLog backlog(String shard) throws Exception {
    JdbcTransactionLog log = log(shard);
    try (var sagas = SagaCoordinator.share(log, reminder)) {
      sagas.start(reminder, ID, "");
    }
    Instant due = requireNonNull(log.read(ID).getLast().due());
    try (Connection connection = server().getConnection();
        var statement = connection.createStatement()) {
      String copies = ", generate_series(2, " + BACKLOG + ") n where shard = '" + shard + "'";
      statement.execute(
          "insert into tx_head select shard, 'r' || n, seq, status, due, held, epoch, started,"
              + " changed from tx_head"
              + copies);
      statement.execute(
          "insert into tx_log select shard, 'r' || n, seq, kind, forced, due, locks, epoch, body"
              + " from tx_log"
              + copies);
    }
    await().until(() -> log.now().isAfter(due));
    return log;
  }

  /** Discards the first turns as a warm-up. */
  private static void compare(String title, Callable<Double> subject, Callable<Double> baseline)
      throws Exception {
    List<double[]> pairs = new ArrayList<>();
    for (int turn = -3; turn < TURNS; turn++) {
      double[] pair = {subject.call(), baseline.call()};
      if (turn >= 0) {
        pairs.add(pair);
      }
    }
    pairs.sort(Comparator.comparingDouble(pair -> pair[0] / pair[1]));
    double[] median = pairs.get(TURNS / 2);
    System.out.printf(
        "cost: %s: %.1f / %.1f = %.2f%n", title, median[0], median[1], median[0] / median[1]);
  }

  @Test
  void new_orders_start_behind_a_backlog_of_timers() throws Exception {
    Semaphore started = new Semaphore(0);
    var order = saga(1, steps.pivot("pay", (c, input) -> started.release()));
    SagaCoordinator sagas = opened(SagaCoordinator.share(backlog("slow"), reminder, order));
    double longest = 0;
    for (int i = 0; i < 20; i++) {
      long start = Ticker.system().nanos();
      try (Connection connection = server().getConnection()) {
        connection.setAutoCommit(false);
        sagas.startWithin(order, nextId(), "lamp", connection);
        connection.commit();
      }
      started.acquire();
      longest = Math.max(longest, millisSince(start));
    }
    System.out.printf("cost: longest wait for a first step: %.0f ms%n", longest);
    assertThat(calls).hasSizeBetween(1, BACKLOG / 2);
  }

  @Test
  void signals_arrive_beside_sagas_of_an_unknown_definition() throws Exception {
    JdbcTransactionLog with = backlog("unknown");
    JdbcTransactionLog without = log("empty");
    compare(
        "ms per signal with and without the backlog",
        () -> signalMillis(with),
        () -> signalMillis(without));
  }

  private double signalMillis(JdbcTransactionLog log) throws Exception {
    var order = saga(1, approval);
    List<TxId> all = Stream.generate(this::nextId).limit(500).toList();
    try (var sagas = SagaCoordinator.share(log, order)) {
      for (TxId id : all) {
        sagas.start(order, id, "lamp");
      }
      assertThat(sagas.operator().inventory())
          .isNotEmpty(); // Takes as long as the scan at start-up.
      long start = Ticker.system().nanos();
      all.forEach(id -> sagas.signal(id, approval, "yes"));
      assertThat(sagas.outcome(all.getLast())).containsInstanceOf(Outcome.Done.class);
      return millisSince(start) / all.size();
    }
  }

  @Test
  void replies_arrive_through_a_replica_and_a_single_coordinator() throws Exception {
    var order = saga(1, request);
    var shared = opened(SagaCoordinator.share(log("shared"), order));
    var single = opened(SagaCoordinator.open(log("single"), order));
    compare(
        "replies per second, share and open",
        () -> replyRate(shared, order),
        () -> replyRate(single, order));
  }

  private double replyRate(SagaCoordinator sagas, SagaDefinition<String> order) throws Exception {
    List<TxId> all = Stream.generate(this::nextId).limit(2_000).toList();
    try (var callers = Executors.newFixedThreadPool(64)) {
      callers.invokeAll(
          all.stream()
              .<Callable<TxId>>map(
                  id ->
                      () -> {
                        sagas.start(order, id, "");
                        return id;
                      })
              .toList());
      await()
          .until(
              () ->
                  sagas.operator().unfinished(all.size()).stream()
                      .allMatch(head -> head.due() != null));
      long start = Ticker.system().nanos();
      callers.invokeAll(
          all.stream()
              .<Callable<Boolean>>map(id -> () -> sagas.reply(id + "#ask/" + Phase.TRY, OK))
              .toList());
      double rate = all.size() * 1e3 / millisSince(start);
      assertThat(sagas.operator().unfinished(1)).isEmpty();
      return rate;
    }
  }

  @Test
  void every_item_of_a_long_list_gets_its_reply() throws Exception {
    var order =
        SagaDefinition.named("order", 1, String.class)
            .forEach("line", input -> Collections.nCopies(Integer.parseInt(input), "lamp"), request)
            .build();
    JdbcTransactionLog log = log("list");
    var sagas = opened(SagaCoordinator.share(log, order));
    Map<Integer, Double> millis = new HashMap<>();
    for (int items : new int[] {900, 90, 900, 90, 900, 90}) {
      Duration before = cpu();
      for (int saga = 0; saga < 900 / items; saga++) {
        TxId id = nextId();
        sagas.start(order, id, "" + items);
        for (int item = 0; item < items; item++) {
          // Once its wait is recorded the saga has left memory, so every reply loads it.
          do {
            LockSupport.parkNanos(3_000_000);
          } while (log.head(id).orElseThrow().seq() <= 2 * item);
          sagas.reply(id + "#line/" + item + "/" + Phase.TRY, OK);
        }
        assertThat(sagas.outcome(id)).containsInstanceOf(Outcome.Done.class);
      }
      millis.put(items, cpu().minus(before).toMillis() / 900.0);
    }
    System.out.println("cost: ms of CPU per reply, by items: " + millis);
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }
}
