package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.tcc.Participant;
import io.quorate.tcc.Resource;
import io.quorate.tcc.TccCall;
import io.quorate.tcc.TccCoordinator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A saga and a TCC transaction that an operator cancels, on either release. Each has the ID of its
 * family, and its rollback parks at the first failure.
 */
public final class CancelledOrders {
  public static final TxId SAGA = new TxId("saga");
  public static final TxId TCC = new TxId("tcc");
  static final TxId RUNNING = new TxId("running");

  private static final Duration LONG = Duration.ofMinutes(50);
  private static final RuntimeConfig RUNTIME =
      RuntimeConfig.defaults().withLease(Duration.ofMinutes(5));

  private final boolean rollbackFails;
  private final Semaphore calls = new Semaphore(0);

  public CancelledOrders(boolean rollbackFails) {
    this.rollbackFails = rollbackFails;
  }

  /**
   * Takes the directory of a file log and the JDBC URL of a shared one. It finishes the rollbacks
   * of the first, and then runs a saga on the second until its standard input is closed.
   */
  public static void main(String[] arguments) throws Exception {
    var orders = new CancelledOrders(false);
    try (var log = FileTransactionLog.open(Path.of(arguments[0], "sagas"))) {
      System.out.println("outcome " + orders.finishSaga(log));
    }
    try (var log = FileTransactionLog.open(Path.of(arguments[0], "tcc"))) {
      System.out.println("outcome " + orders.finishTcc(log));
    }
    try (var log = sharedLog(arguments[1]);
        var replica = orders.share(log)) {
      replica.start(orders.saga(), RUNNING, "");
      orders.calls.acquire();
      System.out.println("ready");
      System.in.readAllBytes();
    }
  }

  static JdbcTransactionLog sharedLog(String url) {
    var database = new PGSimpleDataSource();
    database.setURL(url);
    return JdbcTransactionLog.open(JdbcLogConfig.builder(database).createTables(true).build());
  }

  SagaCoordinator share(JdbcTransactionLog log) throws Exception {
    return SagaCoordinator.share(log, RUNTIME, saga());
  }

  /** Starts the saga, cancels it during its first call, and waits until its rollback has parked. */
  public void cancelSaga(TransactionLog log) throws Exception {
    var saga = saga();
    try (var sagas = SagaCoordinator.open(log, RUNTIME, saga)) {
      sagas.start(saga, SAGA, "");
      cancel(sagas.operator(), SAGA, "on-call");
    }
  }

  /** Works like {@link #cancelSaga} for the TCC transaction. */
  public void cancelTcc(TransactionLog log) throws Exception {
    var stock = participant();
    try (var tcc = TccCoordinator.open(log, stock)) {
      var unused = tcc.runAsync(TCC, LONG, stock.with("lamp"));
      cancel(tcc.operator(), TCC, "support");
    }
  }

  private void cancel(Operator operator, TxId id, String by) throws InterruptedException {
    calls.acquire();
    operator.cancel(id, by, "duplicate " + id);
    await().until(() -> !operator.parked(1).isEmpty());
  }

  /** Retries the saga's parked rollback, and returns its outcome. */
  public Outcome<?> finishSaga(TransactionLog log) throws Exception {
    try (var sagas = SagaCoordinator.open(log, RUNTIME, saga())) {
      return finish(sagas.operator(), SAGA);
    }
  }

  /** Works like {@link #finishSaga} for the TCC transaction. */
  public Outcome<?> finishTcc(TransactionLog log) throws Exception {
    try (var tcc = TccCoordinator.open(log, participant())) {
      return finish(tcc.operator(), TCC);
    }
  }

  private static Outcome<?> finish(Operator operator, TxId id) {
    operator.resolve(
        id, new Resolution("stock", Resolution.Action.RETRY, "night shift", "repaired"));
    await().until(() -> operator.show(id).orElseThrow().isEnded());
    return operator.show(id).orElseThrow().standing().outcome();
  }

  private SagaDefinition<String> saga() {
    var stock =
        Step.on(String.class)
            .compensatable("stock", (call, input) -> block(), (call, input) -> release())
            .timeout(LONG)
            .undoRetry(Retry.never());
    return SagaDefinition.named("order", 1, String.class).then(stock).build();
  }

  private Participant<String, String> participant() {
    Resource<String, String> stock =
        new Resource<>() {
          @Override
          public String reserve(TccCall<String> call, String input) throws InterruptedException {
            block();
            return input;
          }

          @Override
          public void confirm(TccCall<String> call, String input) {}

          @Override
          public void cancel(TccCall<String> call, String input) throws IOException {
            release();
          }
        };
    return Participant.named("stock", String.class, String.class)
        .local(stock)
        .on(new Terms(LONG, Retry.never(), Retry.never()));
  }

  /** Blocks until the cancellation interrupts the call. */
  private void block() throws InterruptedException {
    calls.release();
    new Semaphore(0).acquire();
  }

  private void release() throws IOException {
    if (rollbackFails) {
      throw new IOException("offline");
    }
  }
}
