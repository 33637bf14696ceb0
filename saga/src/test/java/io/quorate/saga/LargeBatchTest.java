package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * 10,000 sagas start together with default settings. Their participant has 20 workers of 400 ms,
 * and finishes requests whose client has gone.
 */
@Tag("long")
@Timeout(1_200)
@Execution(ExecutionMode.CONCURRENT)
final class LargeBatchTest extends Running {
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void every_saga_is_done(int replicas) throws Exception {
    var workers = Executors.newFixedThreadPool(20);
    opened((AutoCloseable) workers::shutdownNow);
    Step.Work<String> request =
        (call, input) ->
            workers
                .submit(() -> {
                  Thread.sleep(Duration.ofMillis(400));
                  return null;
                })
                .get();
    var saga = saga(1, steps.compensatable("reserve", request, (call, input) -> {}));
    Postgres server = Postgres.shared();
    var pool = opened(Replicas.prepare(server.url(server.newDatabase().getDatabaseName())));
    List<SagaCoordinator> all = new ArrayList<>();
    while (all.size() < replicas) {
      var log = opened(JdbcTransactionLog.open(JdbcLogConfig.builder(pool).build()));
      all.add(opened(SagaCoordinator.share(log, saga)));
    }
    long began = System.nanoTime();

    // Callers wait for each start, as those behind a load balancer do, so the replicas take turns.
    Queue<CompletableFuture<? extends Outcome<?>>> outcomes = new ConcurrentLinkedQueue<>();
    try (var callers = Executors.newFixedThreadPool(200)) {
      for (int i = 0; i < 10_000; i++) {
        SagaCoordinator replica = all.get(i % replicas);
        TxId id = new TxId("bill/" + i);
        var unused =
            callers.submit(() -> {
              replica.start(saga, id, "lamp");
              return outcomes.add(replica.runAsync(saga, id, "lamp"));
            });
      }
    }

    assertThat(outcomes.stream().filter(each -> each.join() instanceof Outcome.Done).count())
        .isEqualTo(10_000);
    long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
    System.out.println(replicas + " replicas: all done in " + seconds + " s");
  }
}
