package io.quorate.benchmarks.subjects;

import io.quorate.benchmarks.kit.ConnectionPool;
import io.quorate.benchmarks.kit.SubjectContext;
import io.quorate.benchmarks.kit.WakingSubject;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepOutcome;
import io.quorate.saga.Steps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Sagas that wait for replies or a signal, on replicas with default settings. */
public final class QuorateWaking extends WakingSubject {
  private final Steps<String> steps = Step.on(String.class);
  private final Step<String, String> card = steps.await("card", String.class);
  private final Step<String, Void> pay = steps.pivot("pay", (_, _) -> pay());
  private final List<JdbcTransactionLog> logs = new ArrayList<>();
  private final List<SagaCoordinator> replicas = new ArrayList<>();
  private final SagaDefinition<String> saga;

  public QuorateWaking(SubjectContext context) {
    super(context);
    saga = isCheckout ? checkout() : requests();
    for (ConnectionPool pool : pools) {
      var config = JdbcLogConfig.builder(pool.dataSource()).createTables(true).build();
      logs.add(JdbcTransactionLog.open(config));
      replicas.add(SagaCoordinator.share(logs.getLast(), saga));
    }
  }

  private SagaDefinition<String> requests() {
    SagaBuilder<String> order = SagaDefinition.named("order", 1, String.class);
    for (String name : REQUESTS) {
      order =
          order.then(
              steps.request(
                  name, Codec.nothing(), (call, id) -> publish(id, call.key()), (_, _, _) -> {}));
    }
    return order.build();
  }

  private SagaDefinition<String> checkout() {
    return SagaDefinition.named("checkout", 1, String.class)
        .then(steps.compensatable("hold", (call, id) -> publish(id, call.key()), (_, _) -> {}))
        .then(card)
        .then(pay)
        .build();
  }

  @Override
  protected void runRequests(int replica, String id) throws LogFullException {
    Outcome<?> outcome = replicas.get(replica).run(saga, new TxId(id), id);
    if (!(outcome instanceof Outcome.Done<?>)) {
      throw new IllegalStateException("%s: %s (expected: done)".formatted(id, outcome));
    }
  }

  @Override
  protected void reply(int replica, String id, String address) {
    replicas.get(replica).reply(address, new Verdict.Ok(new byte[0]));
  }

  @Override
  protected void startCheckout(int replica, String id) throws LogFullException {
    replicas.get(replica).start(saga, new TxId(id), id);
  }

  @Override
  protected void sendCard(int replica, String id) {
    replicas.get(replica).signal(new TxId(id), card, "4242");
    StepOutcome<?> paid = replicas.get(replica).result(new TxId(id), pay, Duration.ofMinutes(1));
    if (!(paid instanceof StepOutcome.Succeeded<?>)) {
      throw new IllegalStateException("%s: %s (expected: a success)".formatted(id, paid));
    }
  }

  @Override
  protected void stop() {
    replicas.forEach(SagaCoordinator::close);
    logs.forEach(JdbcTransactionLog::close);
  }
}
