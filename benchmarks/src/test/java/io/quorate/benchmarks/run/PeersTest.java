package io.quorate.benchmarks.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.benchmarks.kit.ConnectionPool;
import io.quorate.benchmarks.kit.Database;
import io.quorate.benchmarks.kit.ForkMain;
import io.quorate.benchmarks.kit.ForkSpec;
import io.quorate.benchmarks.kit.ListSubject;
import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.kit.OrderRows;
import io.quorate.benchmarks.kit.SagaWorkload;
import io.quorate.benchmarks.subjects.AutocommitFloor;
import io.quorate.benchmarks.subjects.QuorateReplicas;
import io.quorate.benchmarks.subjects.QuorateSaga;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.ProcessGroup;
import io.quorate.harness.RoundTripProxy;
import io.quorate.harness.WorkDirectory;
import io.quorate.saga.Durability;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that each subject's database contains the work that the subject reported as complete. */
@Timeout(300)
@Tag("long")
final class PeersTest {
  private static final int SAGAS = 5;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final SubjectSpec STARTER =
      SubjectSpec.peer("starter", "starter", "io.quorate.benchmarks.peers.starter.BranchSaga")
          .onPostgres();

  @TempDir static Path work;

  private static PostgresServer server;

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.start(work.resolve("postgres"));
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  @Test
  void server_fsyncs_every_commit() throws Exception {
    assertThat(server.describe()).contains("fsync=on", "synchronous_commit=on");
  }

  @Test
  void autocommit_baseline_leaves_one_finished_row_per_saga() throws Exception {
    run(
        SubjectSpec.ours("floor", AutocommitFloor.class, Map.of()),
        "floor",
        "select count(*) from saga where step = 3",
        SAGAS);
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void quorate_leaves_finished_transactions(Durability durability) throws Exception {
    run(
        SubjectSpec.ours(
            "ours", QuorateSaga.class, Map.of(QuorateSaga.DURABILITY, durability.name())),
        "ours",
        "select count(*) from tx_head where status = 2",
        SAGAS);
  }

  @Test
  void seata_leaves_finished_sagas_with_three_finished_steps_each() throws Exception {
    run(
        SubjectSpec.peer("seata", "seata", "io.quorate.benchmarks.peers.seata.SeataSaga"),
        "seata",
        """
        select count(*) from seata_state_machine_inst saga
        where status = 'SU' and not is_running
          and 3 = (select count(*) from seata_state_inst step
                   where step.machine_inst_id = saga.id and step.status = 'SU')
        """,
        SAGAS);
  }

  @ParameterizedTest
  @CsvSource({"WRITES, false, 3", "WRITES, true, 3", "OUTBOX, false, 1"})
  void replicas_leave_the_rows_of_their_workload(SagaWorkload workload, String sqlChanges, int rows)
      throws Exception {
    Map<String, String> options = new HashMap<>(workload.on(2));
    options.put(QuorateReplicas.SQL_CHANGES, sqlChanges);
    run(
        SubjectSpec.ours("replicas", QuorateReplicas.class, options),
        "replicas",
        "select count(*) from order_row",
        rows * SAGAS);
  }

  @Test
  void dbos_leaves_a_successful_workflow_for_each_list_and_item() throws Exception {
    run(
        SubjectSpec.peer(
            "list",
            "dbos",
            "io.quorate.benchmarks.peers.dbos.DbosList",
            Map.of(ListSubject.PARALLELISM, "8")),
        "list",
        "select count(*) from dbos.workflow_status where status = 'SUCCESS'",
        SAGAS * (1 + ListSubject.ITEMS));
  }

  @Test
  void starter_leaves_a_row_for_each_branch() throws Exception {
    run(STARTER, "starter", "select count(*) from order_row", 3 * SAGAS);
  }

  @Test
  void saga_of_three_branch_steps_makes_16_round_trips() throws Exception {
    Load one = new Load.Cold(1);
    try (ProcessGroup processes = ProcessGroup.guarded();
        RoundTripProxy proxy = new RoundTripProxy(server.port());
        Trial trial =
            Trial.open(
                new Forks(new ClassPaths(Path.of("").toAbsolutePath()), processes),
                STARTER,
                work,
                new ProxiedPostgres(server, proxy.port()));
        ChildProcess subject =
            trial.takeTurns(new ForkSpec.Measure(List.of(one), Duration.ZERO, TIMEOUT))) {
      assertThat(subject.readLine(ForkMain.READY, TIMEOUT)).isPresent();
      // Polling and the pools' validation occasionally add round trips.
      int fewest = Integer.MAX_VALUE;
      for (int n = 0; n < 50; n++) {
        int before = proxy.roundTrips();
        subject.send(one.toString());
        assertThat(subject.readLine(ForkMain.SAMPLE, TIMEOUT)).isPresent();
        fewest = Math.min(fewest, proxy.roundTrips() - before);
      }
      assertThat(fewest).isEqualTo(16);
    }
  }

  @Test
  void a_duplicate_row_does_not_hide_a_missing_one() throws Exception {
    Database database = server.create("duplicate");
    try (ConnectionPool pool = ConnectionPool.open(database.url(), database.user(), 1)) {
      pool.execute(OrderRows.SCHEMA);
      pool.execute("insert into order_row values ('order-0', 'ship'), ('order-0', 'ship')");
      assertThatThrownBy(() -> OrderRows.requireExactlyOnce(pool, 2, List.of("ship")))
          .hasMessage("rows missing, duplicated or unexpected: 2 (expected: 0)");
    }
  }

  @ParameterizedTest
  @EnumSource(SagaWorkload.class)
  void dbos_leaves_finished_workflows_with_three_recorded_steps_each(SagaWorkload workload)
      throws Exception {
    run(
        SubjectSpec.peer(
            "dbos", "dbos", "io.quorate.benchmarks.peers.dbos.DbosWorkflow", workload.on(2)),
        "dbos",
        """
        select count(*) from dbos.workflow_status workflow
        where status = 'SUCCESS'
          and 3 = (select count(*) from dbos.operation_outputs step
                   where step.workflow_uuid = workflow.workflow_uuid)
        """,
        SAGAS);
  }

  private static void run(SubjectSpec subject, String database, String countQuery, int expected)
      throws Exception {
    Database given = server.create(database);
    Path directory = WorkDirectory.emptied(work.resolve(database));
    ForkSpec spec =
        new ForkSpec(
            subject.className(), subject.options(), directory, given, new ForkSpec.Count(SAGAS));
    try (ProcessGroup processes = ProcessGroup.guarded()) {
      Forks forks = new Forks(new ClassPaths(Path.of("").toAbsolutePath()), processes);
      ForkOutcome outcome =
          forks.run(List.of(), subject.home(), spec, work.resolve(database + ".log"), TIMEOUT);
      assertThat(outcome).isInstanceOf(ForkOutcome.Finished.class);
    }
    try (Connection connection = DriverManager.getConnection(given.url(), given.user(), "");
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(countQuery)) {
      rows.next();
      assertThat(rows.getInt(1)).isEqualTo(expected);
    }
    server.drop(database);
  }
}
