package io.quorate.benchmarks.subjects;

import io.quorate.benchmarks.kit.ListSubject;
import io.quorate.benchmarks.kit.SubjectContext;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.util.stream.IntStream;

/** A saga with one {@code forEach}, on a replica with default settings. */
public final class QuorateList extends ListSubject {
  private final SagaDefinition<Integer> list;
  private final JdbcTransactionLog log;
  private final SagaCoordinator sagas;

  public QuorateList(SubjectContext context) {
    super(context);
    Step<Integer, Void> item =
        Step.on(Integer.class)
            .compensatable("item", (call, index) -> item(index), (call, index) -> {})
            .parallelism(parallelism);
    list =
        SagaDefinition.named("list", 1, Integer.class)
            .forEach("line", count -> IntStream.range(0, count).boxed().toList(), item)
            .build();
    log =
        JdbcTransactionLog.open(
            JdbcLogConfig.builder(pool.dataSource()).createTables(true).build());
    sagas = SagaCoordinator.share(log, list);
  }

  @Override
  protected void runList(String id) throws LogFullException {
    Outcome<?> outcome = sagas.run(list, new TxId(id), ITEMS);
    if (!(outcome instanceof Outcome.Done<?>)) {
      throw new IllegalStateException("%s: %s (expected: done)".formatted(id, outcome));
    }
  }

  @Override
  public void close() {
    sagas.close();
    log.close();
    pool.close();
  }
}
