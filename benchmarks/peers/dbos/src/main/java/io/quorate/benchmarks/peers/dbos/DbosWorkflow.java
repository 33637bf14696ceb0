package io.quorate.benchmarks.peers.dbos;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.StartWorkflowOptions;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.txstep.JdbcStepFactory;
import dev.dbos.transact.workflow.Queue;
import dev.dbos.transact.workflow.Workflow;
import io.quorate.benchmarks.kit.Await;
import io.quorate.benchmarks.kit.ConnectionPool;
import io.quorate.benchmarks.kit.OrderRows;
import io.quorate.benchmarks.kit.SagaWorkload;
import io.quorate.benchmarks.kit.Subject;
import io.quorate.benchmarks.kit.SubjectContext;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/**
 * DBOS instances that run a {@link SagaWorkload} as durable workflows. New workflows are assigned
 * to the instances round-robin. In DBOS, compensations are ordinary workflow code that runs only
 * after a failure, so they add no cost here.
 */
public final class DbosWorkflow implements Subject {
  private static final String QUEUE = "orders";
  private static final String ENQUEUE =
      "select dbos.enqueue_workflow('place', ?, class_name => ?, workflow_id => ?)";

  /**
   * The mean time between two polls of the queue by any instance. DBOS finds enqueued workflows
   * only by polling, so with the default of a second per instance, the benchmark would measure only
   * that delay.
   */
  static final Duration POLL_GAP = Duration.ofMillis(10);

  private final List<Instance> instances = new ArrayList<>();
  private final Map<String, CountDownLatch> waiting = new ConcurrentHashMap<>();
  private final SagaWorkload workload;

  private record Instance(ConnectionPool pool, DBOS dbos, Order order) {}

  public DbosWorkflow(SubjectContext context) throws SQLException {
    workload = SagaWorkload.of(context);
    int count = SagaWorkload.replicas(context);
    for (int i = 0; i < count; i++) {
      ConnectionPool pool = context.connectionPool();
      DBOS dbos =
          new DBOS(
              DBOSConfig.defaults("bench")
                  .withDataSource(pool.dataSource())
                  .withExecutorId("instance-" + i));
      Order order = dbos.registerProxy(Order.class, new DurableOrder(dbos, pool));
      if (workload == SagaWorkload.OUTBOX) {
        dbos.registerQueue(new Queue(QUEUE).withPollingInterval(POLL_GAP.multipliedBy(count)));
      }
      dbos.launch();
      instances.add(new Instance(pool, dbos, order));
    }
    instances.getFirst().pool().execute(OrderRows.SCHEMA);
  }

  @Override
  public void run(long n) throws SQLException, InterruptedException {
    Instance instance = instances.get((int) (n % instances.size()));
    String id = OrderRows.id(n);
    if (workload == SagaWorkload.OUTBOX) {
      enqueueWithinTransaction(instance, id).await();
    } else {
      instance
          .dbos()
          .startWorkflow(instance.order()::place, new StartWorkflowOptions(id))
          .getResult();
    }
  }

  /** Uses DBOS's SQL function, because its Java API accepts no connection. */
  private CountDownLatch enqueueWithinTransaction(Instance instance, String id)
      throws SQLException {
    CountDownLatch ended = new CountDownLatch(1);
    waiting.put(id, ended);
    try (Connection connection = instance.pool().borrow();
        PreparedStatement enqueue = connection.prepareStatement(ENQUEUE)) {
      connection.setAutoCommit(false);
      OrderRows.insert(connection, id, SagaWorkload.PLACE);
      enqueue.setString(1, QUEUE);
      enqueue.setString(2, DurableOrder.class.getName());
      enqueue.setString(3, id);
      enqueue.execute();
      connection.commit();
    }
    return ended;
  }

  @Override
  public void verify(long units) throws Exception {
    Await.until(
        units + " successful workflows",
        Duration.ofSeconds(20),
        () -> Optional.of(countSuccessful()).filter(count -> count == units));
    OrderRows.requireExactlyOnce(instances.getFirst().pool(), units, workload.rows());
  }

  private long countSuccessful() throws SQLException {
    try (Connection connection = instances.getFirst().pool().borrow();
        Statement statement = connection.createStatement();
        ResultSet count =
            statement.executeQuery(
                "select count(*) from dbos.workflow_status where status = 'SUCCESS'")) {
      count.next();
      return count.getLong(1);
    }
  }

  @Override
  public void close() {
    for (Instance instance : instances) {
      instance.dbos().close();
      instance.pool().close();
    }
  }

  /**
   * The workflow's interface. DBOS can only proxy an interface that is visible to its class loader.
   */
  public interface Order {
    void place() throws SQLException;
  }

  /** The three-step workflow. */
  public final class DurableOrder implements Order {
    private final DBOS dbos;
    private final JdbcStepFactory transactions;

    DurableOrder(DBOS dbos, ConnectionPool pool) {
      this.dbos = dbos;
      transactions = new JdbcStepFactory(dbos, pool.dataSource());
    }

    @Override
    @Workflow
    public void place() throws SQLException {
      String id = Objects.requireNonNull(DBOS.workflowId());
      for (String step : OrderRows.STEPS) {
        if (workload == SagaWorkload.WRITES) {
          transactions.txStep(
              (Connection connection) -> OrderRows.insert(connection, id, step), step);
        } else {
          dbos.runStep(() -> {}, step);
        }
      }
      // DBOS reports a queued workflow's result only by polling. Waking the caller here avoids that
      // delay, and favours DBOS, which has yet to commit the final status.
      CountDownLatch caller = waiting.remove(id);
      if (caller != null) {
        caller.countDown();
      }
    }
  }
}
