package io.quorate.raftsim.txlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.raft.txlog.RaftLogConfig;
import io.quorate.raft.txlog.RaftTransactionLog;
import io.quorate.tcc.Participant;
import io.quorate.tcc.Reservation;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import io.quorate.testkit.crash.CrashPoints;
import io.quorate.testkit.crash.CrashReport;
import io.quorate.testkit.crash.Fault;
import io.quorate.testkit.log.LogHome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Crashes or pauses a TCC coordinator at every crash point, and checks that another one recovers
 * from the replicated log through a different node. Three branches take minutes to explore, and are
 * enabled with {@code -Dquorate.branches=3}.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("extended")
final class CommitmentOnRaftTest {
  private static final int BRANCHES_MAX = Integer.getInteger("quorate.branches", 2);

  /** Never called, because the crash-point explorer substitutes its own simulated participants. */
  private static final Participant<String, String> BANK =
      Participant.named("bank", String.class, String.class)
          .calls((ref, input) -> new Verdict.Unknown("never called"));

  /** A Raft group that keeps running while coordinators crash and restart. */
  private record Group(RaftLogCluster cluster, List<TransactionLog> opened) implements LogHome {
    @Override
    public TransactionLog open() {
      RaftLogCluster.Running through = cluster.node(1 + opened.size() % RaftLogCluster.NODES);
      TransactionLog log =
          RaftTransactionLog.open(through.node(), through.table(), RaftLogConfig.defaults());
      opened.add(log);
      return log;
    }

    @Override
    public void crash(TransactionLog log) {
      log.close();
    }

    @Override
    public void advance(Duration by) {
      throw new UnsupportedOperationException("this fixture uses the system clocks");
    }

    @Override
    public void jumpWallClock(Duration by) {
      throw new UnsupportedOperationException("this fixture uses the system clocks");
    }

    @Override
    public void close() {
      cluster.close();
    }
  }

  @Test
  void transactions_recover_from_a_coordinator_failure_at_every_crash_point(@TempDir Path root)
      throws Exception {
    RaftLogCluster cluster = new RaftLogCluster(root, 1 << 20, 100);
    cluster.startAll();
    assertThat(cluster.leader()).isPositive();
    try (Group group = new Group(cluster, new ArrayList<>())) {
      for (int branches = 2; branches <= BRANCHES_MAX; branches++) {
        Reservation<?>[] reservations = new Reservation<?>[branches];
        for (int i = 0; i < branches; i++) {
          reservations[i] = BANK.with("10").as("account-" + i);
        }
        CrashReport report =
            CrashPoints.of(
                    TccCoordinator.protocol(TccConfig.defaults(), BANK),
                    TccCoordinator.plan(Duration.ofSeconds(10), reservations))
                .only(List.of(Fault.CRASH, Fault.PAUSE))
                .faultsMax(1)
                .on(group)
                .exhaust();
        System.out.println("Raft, " + branches + " branches: " + report);
        assertThat(report.ends()).containsKeys("done", "undone");
      }
    }
  }
}
