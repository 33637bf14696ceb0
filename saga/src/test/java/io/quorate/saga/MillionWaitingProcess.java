package io.quorate.saga;

import static io.quorate.core.tx.log.TxHead.Status.ENDED;
import static io.quorate.core.tx.log.TxHead.Status.OPEN;
import static io.quorate.core.tx.log.TxHead.Status.PARKED;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.search.TxQuery;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The coordinator of {@link MillionWaitingTest}; takes a JDBC URL and a phase. */
final class MillionWaitingProcess {
  private static final int STARTED = 200_000;
  private static final int IN_FLIGHT = 500;
  private static final int PAGE = 100;

  private static final Steps<Integer> STEPS = Step.on(Integer.class);
  private static final Step<Integer, String> APPROVAL =
      STEPS.await("approval", String.class, Duration.ofDays(14));
  private static final SagaDefinition<Integer> ORDER = tagged("order").then(APPROVAL).build();
  private static final SagaDefinition<Integer> REFUND = tagged("refund").then(APPROVAL).build();
  private static final SagaDefinition<Integer> STUCK =
      tagged("stuck")
          .then(STEPS.pivot("pay", (call, n) -> {}))
          .then(STEPS.await("receipt", String.class, Duration.ofMillis(1)))
          .build();

  private MillionWaitingProcess() {}

  private static SagaBuilder<Integer> tagged(String name) {
    return SagaDefinition.named(name, 1, Integer.class)
        .tag("customer", n -> "c-" + n % 50_000)
        .tag("currency", n -> n % 2 == 0 ? "USD" : "EUR")
        .tag("region", n -> n % 100 == 1 ? "nz" : n % 2 == 0 ? "us" : "eu");
  }

  private static SagaDefinition<Integer> definition(int n) {
    return n >= STARTED ? STUCK : n % 10 == 3 ? REFUND : ORDER;
  }

  private static TxId id(int n) {
    return new TxId(definition(n).id().name() + "-" + (1_000_000 + n));
  }

  public static void main(String[] arguments) throws Exception {
    String phase = arguments[1];

    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(arguments[0]);
      try (var log = JdbcTransactionLog.open(JdbcLogConfig.builder(pool).build())) {
        if (phase.equals("start")) {
          start(SagaCoordinator.open(log, ORDER, REFUND, STUCK), 0, STARTED / 2);
          start(SagaCoordinator.share(log, ORDER, REFUND, STUCK), STARTED / 2, STARTED);
          return;
        }
        try (var sagas =
            phase.equals("share")
                ? SagaCoordinator.share(log, ORDER, REFUND, STUCK)
                : SagaCoordinator.open(log, ORDER, REFUND, STUCK)) {

          assertThat(sagas.holdsLog()).isTrue();
          if (phase.equals("find")) {
            findById(sagas);
            findByAge(sagas, log);
          } else {
            int n = phase.equals("share") ? 150_000 : 150_002;
            TxId copy = new TxId(id(n) + ".1");
            sagas.signal(copy, APPROVAL, "yes");
            assertThat(sagas.run(ORDER, copy, n)).isInstanceOf(Outcome.Done.class);
          }
          System.out.printf("%s: %d KiB of heap in use%n", phase, heapKiB());
        }
      }
    }
  }

  private static void start(SagaCoordinator sagas, int from, int to) throws Exception {
    try (sagas;
        var callers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int next = from; next < to; next += IN_FLIGHT) {
        List<Callable<Boolean>> starts =
            IntStream.range(next, next + IN_FLIGHT)
                .<Callable<Boolean>>mapToObj(n ->
                    () -> {
                      sagas.start(definition(n), id(n), n);
                      return true;
                    })
                .toList();
        for (Future<Boolean> start : callers.invokeAll(starts)) {
          start.get();
        }
        if ((next + IN_FLIGHT) % 25_000 == 0) {
          System.out.printf(
              "%d sagas started: %d KiB of heap in use%n", next + IN_FLIGHT, heapKiB());
        }
      }
      for (int n = STARTED; to == STARTED && n < STARTED + 4; n++) {
        assertThat(sagas.run(STUCK, id(n), n)).isInstanceOf(Outcome.Parked.class);
      }
    }
  }

  private static long heapKiB() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 10;
  }

  private static void findById(SagaCoordinator sagas) {
    TxQuery all = TxQuery.all();
    TxQuery common = all.tag("region", "eu");
    check("parked list", 20, () -> sagas.operator().parked(PAGE));
    check("rare tag, open", 20, () -> sagas.find("customer", "c-7", Set.of(OPEN), null, PAGE));
    check(
        "common tag, open, late page",
        PAGE,
        () -> sagas.find("region", "eu", Set.of(OPEN), id(190_000), PAGE));
    check("no filter", PAGE, sagas, all);
    check("unknown tag", 0, sagas, all.tag("customer", "none"));
    check("common tag", PAGE, sagas, common);
    check("rare and common tag", 20, sagas, common.tag("customer", "c-7"));
    check("two common tags", PAGE, sagas, common.tag("currency", "EUR"));
    check("two common tags, disjoint (a scan)", 0, sagas, common.tag("currency", "USD"));
    check("open", PAGE, sagas, all.statuses(Set.of(OPEN)));
    check("parked or ended", 22, sagas, all.statuses(Set.of(PARKED, ENDED)));
    check("common definition", PAGE, sagas, all.definition("refund"));
    check("rare definition", 20, sagas, all.definition("stuck"));
    check("common tag, parked", 5, sagas, common.statuses(Set.of(PARKED)));
    check("common tag, ended", 0, sagas, common.statuses(Set.of(ENDED)));
    check("common tag, rare definition", 5, sagas, common.definition("stuck"));
    check(
        "common tag and definition, open",
        PAGE,
        sagas,
        common.definition("refund").statuses(Set.of(OPEN)));
    check(
        "common tag and definition, disjoint",
        0,
        sagas,
        all.tag("region", "us").definition("refund"));
    check(
        "counts by status",
        3,
        () -> List.copyOf(sagas.operator().search().countByStatus().values()));
    assertThat(sagas.operator().search().countByStatus()).containsEntry(OPEN, 5L * STARTED - 2);
  }

  private static void findByAge(SagaCoordinator sagas, TransactionLog log) {
    Instant middle = log.head(id(STARTED / 2)).orElseThrow().startedAt();
    TxQuery newer = TxQuery.all().startedFrom(middle);
    check("older half", PAGE, sagas, TxQuery.all().startedBefore(middle));
    check("newer half", PAGE, sagas, newer);
    check(
        "newest", 5, sagas, newer.startedFrom(log.head(id(STARTED + 3)).orElseThrow().startedAt()));
    check("newer half, parked", 20, sagas, newer.statuses(Set.of(PARKED)));
    check("newer half, rare tag", 10, sagas, newer.tag("customer", "c-7000"));
    check("newer half, tag of 1%", PAGE, sagas, newer.tag("region", "nz"));
    check("newer half, common tag", PAGE, sagas, newer.tag("region", "eu"));
    check(
        "newer half, all filters common",
        PAGE,
        sagas,
        newer.tag("region", "eu").definition("refund").statuses(Set.of(OPEN)));
    check(
        "newer half, disjoint common filters",
        0,
        sagas,
        newer.tag("region", "us").definition("refund"));
  }

  private static void check(String name, int expected, SagaCoordinator sagas, TxQuery query) {
    check(name, expected, () -> sagas.find(query, PAGE));
  }

  private static void check(String name, int expected, Supplier<List<?>> search) {
    assertThat(search.get()).as(name).hasSize(expected);
  }
}
