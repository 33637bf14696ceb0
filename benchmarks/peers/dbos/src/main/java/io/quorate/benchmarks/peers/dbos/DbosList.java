package io.quorate.benchmarks.peers.dbos;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.StartWorkflowOptions;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.workflow.Queue;
import dev.dbos.transact.workflow.Workflow;
import dev.dbos.transact.workflow.WorkflowHandle;
import io.quorate.benchmarks.kit.ListSubject;
import io.quorate.benchmarks.kit.SubjectContext;
import java.util.ArrayList;
import java.util.List;

/**
 * A list as <a href="https://docs.dbos.dev/java/tutorials/queue-tutorial">DBOS's documentation</a>
 * runs tasks in parallel: the workflow enqueues a child workflow for each item, and then collects
 * their results. The queue limits the parallelism.
 */
public final class DbosList extends ListSubject {
  private static final String QUEUE = "items";

  private final DBOS dbos;
  private final Lists workflows;

  public DbosList(SubjectContext context) {
    super(context);
    dbos = new DBOS(DBOSConfig.defaults("bench").withDataSource(pool.dataSource()));
    workflows = dbos.registerProxy(Lists.class, new DurableLists());
    dbos.registerQueue(
        new Queue(QUEUE)
            .withWorkerConcurrency(parallelism)
            .withPollingInterval(DbosWorkflow.POLL_GAP));
    dbos.launch();
  }

  @Override
  protected void runList(String id) throws InterruptedException {
    dbos.startWorkflow(workflows::processAll, new StartWorkflowOptions(id)).getResult();
  }

  @Override
  public void close() {
    dbos.close();
    pool.close();
  }

  /** The interface of the workflows, which DBOS proxies. */
  public interface Lists {
    void processAll() throws InterruptedException;

    void process(int index) throws InterruptedException;
  }

  /** The parent workflow and its children. */
  public final class DurableLists implements Lists {
    @Override
    @Workflow
    public void processAll() throws InterruptedException {
      List<WorkflowHandle<Void, InterruptedException>> children = new ArrayList<>();
      for (int i = 0; i < ITEMS; i++) {
        int index = i;
        children.add(
            dbos.startWorkflow(
                () -> workflows.process(index), new StartWorkflowOptions().withQueue(QUEUE)));
      }
      for (WorkflowHandle<Void, InterruptedException> child : children) {
        child.getResult();
      }
    }

    @Override
    @Workflow
    public void process(int index) throws InterruptedException {
      dbos.runStep(() -> item(index), "item");
    }
  }
}
