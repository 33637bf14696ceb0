package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.Steps;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * The coordinator of {@link MixedParticipantsTest}, which runs on either release. The process of
 * the phase {@code begin} leaves sagas unfinished and halts. That of the phase {@code finish}
 * continues them, then runs TCC transactions, and prints all outcomes.
 *
 * <p>A transaction's ID is {@code ROLLOUT/CHECK/ORDER}, where the order determines what happens.
 * The late orders are approved after two hours, so that their reservations have a due time. All
 * calls of the phase {@code finish} have one too, if they are the first of their step.
 */
final class MixedCoordinator {
  /** The steps of the first have no check of receipts, which is the default. */
  private static final List<String> CHECKS = List.of("default", "guarded");

  static final List<String> ORDERS =
      List.of("fine", "declined", "flaky", "sold-out", "interrupted", "late", "late-sold-out");

  private static final Duration LONG = Duration.ofMinutes(2);
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final Step<String, String> APPROVAL =
      STEPS.await("approval", String.class, Duration.ofDays(1));
  private static final RuntimeConfig RUNTIME =
      RuntimeConfig.defaults().withOwner("shop").withLease(Duration.ofDays(1));

  /** How far the log's clock is ahead. */
  private static final AtomicLong AHEAD_NANOS = new AtomicLong();

  private final boolean begins;
  private final String rollout;
  private final HttpParticipant bank;
  private final Set<TxId> stalled = ConcurrentHashMap.newKeySet();

  private MixedCoordinator(boolean begins, String rollout, HttpParticipant bank) {
    this.begins = begins;
    this.rollout = rollout;
    this.bank = bank;
  }

  /** Takes the phase, the name of the rollout, a JDBC URL, and the participant's URL. */
  public static void main(String[] arguments) throws Exception {
    var config =
        JdbcLogConfig.builder(dataSource(arguments[2]))
            .shard(arguments[1])
            .ticker(() -> System.nanoTime() + AHEAD_NANOS.get());
    var client = HttpParticipant.builder(URI.create(arguments[3]));
    try (var log = JdbcTransactionLog.open(config.createTables(true).build());
        var bank = client.connectTimeout(LONG).timeout(LONG).build()) {
      var coordinator = new MixedCoordinator(arguments[0].equals("begin"), arguments[1], bank);
      coordinator.runSagas(log);
      coordinator.runTcc(log);
    }
  }

  static DataSource dataSource(String url) {
    if (url.startsWith("jdbc:mysql:")) {
      var mysql = new MysqlDataSource();
      mysql.setURL(url);
      return mysql;
    }
    var postgres = new PGSimpleDataSource();
    postgres.setURL(url);
    return postgres;
  }

  private SagaDefinition<String> saga(String check) {
    return SagaDefinition.named(check, 1, String.class)
        .then(remote("charge", check))
        .then(APPROVAL)
        .then(remote("reserve", check))
        .then(STEPS.pivot("ship", (call, order) -> ship(order)))
        .build();
  }

  private Step<String, Void> remote(String name, String check) {
    Step<String, Void> step =
        STEPS
            .compensatableCall(
                name, Codec.nothing(), this::call, (c, order, done) -> call(c, order))
            .timeout(LONG);
    return check.equals("guarded") ? step.guarded() : step;
  }

  /** The first coordinator never records an interrupted charge, or a late reservation. */
  private Verdict call(StepContext context, String order) {
    Verdict verdict = bank.call(context.branch(), new byte[0]);
    boolean isLate = order.startsWith("late") && context.branch().branch().equals("reserve");
    if (begins && (order.equals("interrupted") || isLate)) {
      stalled.add(context.tx());
      new Semaphore(0).acquireUninterruptibly();
    }
    return verdict;
  }

  private static void ship(String order) {
    if (order.endsWith("sold-out")) {
      throw new Refusal("sold out");
    }
  }

  private void runSagas(JdbcTransactionLog log) throws Exception {
    var definitions = CHECKS.stream().map(this::saga).toList();
    try (var sagas = SagaCoordinator.open(log, RUNTIME, definitions.get(0), definitions.get(1))) {
      AHEAD_NANOS.set(begins ? 0 : Duration.ofHours(3).toNanos());
      for (int i = 0; i < CHECKS.size(); i++) {
        for (String order : ORDERS) {
          TxId id = new TxId(rollout + "/" + CHECKS.get(i) + "/" + order);
          sagas.start(definitions.get(i), id, order); // The second coordinator repeats the start.
          poll().until(() -> stalled.contains(id) || isWaiting(log, id) || !isPending(sagas, id));
          if (!begins) {
            if (isPending(sagas, id) && !order.startsWith("late")) {
              sagas.signal(id, APPROVAL, "approved");
            }
            poll().until(() -> !isPending(sagas, id));
            print(id, sagas.outcome(id).orElseThrow());
          }
        }
      }
      if (begins) {
        approveLateOrders(sagas);
        Runtime.getRuntime().halt(0);
      }
    }
  }

  private void approveLateOrders(SagaCoordinator sagas) {
    AHEAD_NANOS.set(Duration.ofHours(2).toNanos());
    for (String check : CHECKS) {
      for (String order : List.of("late", "late-sold-out")) {
        TxId id = new TxId(rollout + "/" + check + "/" + order);
        sagas.signal(id, APPROVAL, "approved");
        poll().until(() -> stalled.contains(id));
      }
    }
  }

  private static ConditionFactory poll() {
    return await().pollInterval(Duration.ofMillis(50));
  }

  /** Only the wait for the approval ends later than any timeout or backoff. */
  private static boolean isWaiting(JdbcTransactionLog log, TxId id) {
    Instant soon = log.now().plus(LONG.multipliedBy(10));
    return log.head(id)
        .filter(head -> head.status() == TxHead.Status.OPEN)
        .map(TxHead::due)
        .filter(due -> due.isAfter(soon))
        .isPresent();
  }

  private static boolean isPending(SagaCoordinator sagas, TxId id) {
    return sagas.outcome(id).orElseThrow() instanceof Outcome.Pending;
  }

  private void runTcc(JdbcTransactionLog log) throws Exception {
    var charge = Participant.named("charge", Codec.string(), Codec.bytes()).http(bank);
    try (var tcc = TccCoordinator.open(log, TccConfig.defaults().withRuntime(RUNTIME), charge)) {
      for (String order : ORDERS) {
        TxId id = new TxId(rollout + "/tcc/" + order);
        tcc.run(
            id,
            LONG,
            Codec.string(),
            scope -> {
              scope.reserve(charge, order);
              ship(order);
              return order;
            });
        poll().until(() -> log.head(id).orElseThrow().status() != TxHead.Status.OPEN);
        print(id, tcc.outcome(id).orElseThrow());
      }
    }
  }

  private static void print(TxId id, Outcome<?> outcome) {
    boolean hasEnded = outcome instanceof Outcome.Done || outcome instanceof Outcome.Undone;
    System.out.println(
        id.value() + " " + (hasEnded ? outcome.getClass().getSimpleName() : outcome));
  }
}
