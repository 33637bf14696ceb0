package io.quorate.benchmarks.peers.dbos;

import static java.util.Objects.requireNonNull;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.StartWorkflowOptions;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.context.WorkflowOptions;
import dev.dbos.transact.workflow.Workflow;
import io.quorate.benchmarks.kit.ConnectionPool;
import io.quorate.benchmarks.kit.SubjectContext;
import io.quorate.benchmarks.kit.WakingSubject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Workflows that wait as <a
 * href="https://docs.dbos.dev/java/tutorials/workflow-communication">DBOS's documentation</a>
 * recommends: {@code send} and {@code recv} for a message, and an event for the caller. No caller
 * uses {@code getResult}, which polls once a second.
 */
public final class DbosWaking extends WakingSubject {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String CARD = "card";
  private static final String PAID = "paid";

  private record Instance(DBOS dbos, Orders orders) {}

  private final List<Instance> instances = new ArrayList<>();

  public DbosWaking(SubjectContext context) {
    super(context);
    for (ConnectionPool pool : pools) {
      DBOS dbos =
          new DBOS(
              DBOSConfig.defaults("bench")
                  .withDataSource(pool.dataSource())
                  .withExecutorId("instance-" + instances.size()));
      instances.add(new Instance(dbos, dbos.registerProxy(Orders.class, new DurableOrders(dbos))));
      dbos.launch();
    }
  }

  @Override
  protected void runRequests(int replica, String id) {
    try (var _ = new WorkflowOptions(id).setContext()) {
      instances.get(replica).orders().order();
    }
  }

  @Override
  protected void reply(int replica, String id, String address) {
    instances.get(replica).dbos().send(id, "ok", address);
  }

  @Override
  protected void startCheckout(int replica, String id) {
    Instance instance = instances.get(replica);
    instance.dbos().startWorkflow(instance.orders()::checkout, new StartWorkflowOptions(id));
  }

  @Override
  protected void sendCard(int replica, String id) {
    DBOS dbos = instances.get(replica).dbos();
    dbos.send(id, "4242", CARD);
    dbos.getEvent(id, PAID, TIMEOUT).orElseThrow();
  }

  @Override
  protected void stop() {
    instances.forEach(instance -> instance.dbos().close());
  }

  /** The interface of the workflows, which DBOS proxies. */
  public interface Orders {
    void order();

    void checkout();
  }

  /** The two workflows. */
  public final class DurableOrders implements Orders {
    private final DBOS dbos;

    DurableOrders(DBOS dbos) {
      this.dbos = dbos;
    }

    @Override
    @Workflow
    public void order() {
      String id = requireNonNull(DBOS.workflowId());
      for (String request : REQUESTS) {
        dbos.runStep(() -> publish(id, request), request);
        dbos.recv(request, TIMEOUT).orElseThrow();
      }
    }

    @Override
    @Workflow
    public void checkout() {
      String id = requireNonNull(DBOS.workflowId());
      dbos.runStep(() -> publish(id, CARD), "hold");
      dbos.recv(CARD, TIMEOUT).orElseThrow();
      dbos.runStep(() -> pay(), "pay");
      dbos.setEvent(PAID, true);
    }
  }
}
