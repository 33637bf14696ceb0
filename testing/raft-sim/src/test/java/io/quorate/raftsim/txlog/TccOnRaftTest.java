package io.quorate.raftsim.txlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.raft.txlog.RaftLogConfig;
import io.quorate.raft.txlog.RaftTransactionLog;
import io.quorate.tcc.Participant;
import io.quorate.tcc.Resource;
import io.quorate.tcc.TccCall;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import io.quorate.tcc.TccResults;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests that TCC transactions on a replicated log survive the loss of both the Raft leader and the
 * coordinator.
 */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
@Tag("repeat")
final class TccOnRaftTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final TccConfig CONFIG =
      TccConfig.defaults()
          .withRuntime(
              RuntimeConfig.defaults().withOwner("trips").withPollInterval(Duration.ofMillis(5)));

  @TempDir Path root;
  private RaftLogCluster cluster;

  @BeforeEach
  void start() {
    cluster = new RaftLogCluster(root, 1 << 20, 3);
    cluster.startAll();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RaftTransactionLog open(long node) {
    RaftLogCluster.Running through = cluster.node(node);
    RaftLogConfig config = RaftLogConfig.defaults().withTimeout(Duration.ofMinutes(1));
    return RaftTransactionLog.open(through.node(), through.table(), config);
  }

  /** A seat reservation resource whose confirm calls fail while it is unavailable. */
  private static final class Seats implements Resource<String, Integer> {
    final CountDownLatch decided = new CountDownLatch(1);
    final Set<String> held = ConcurrentHashMap.newKeySet();
    final Set<String> taken = new ConcurrentSkipListSet<>();
    volatile boolean unavailable;

    @Override
    public Integer reserve(TccCall<Integer> call, String seat) {
      held.add(call.key());
      return 7;
    }

    @Override
    public void confirm(TccCall<Integer> call, String seat) throws IOException {
      if (unavailable) {
        decided.countDown();
        throw new IOException("unavailable");
      }
      held.remove(call.key());
      taken.add(call.key());
    }

    @Override
    public void cancel(TccCall<Integer> call, String seat) {
      held.remove(call.key());
    }
  }

  @Test
  void a_decided_transaction_is_confirmed_after_leader_and_coordinator_failover() throws Exception {
    long leader = cluster.leader();
    long first = cluster.other(leader);
    long second = 6 - leader - first;
    Seats seats = new Seats();
    Participant<String, Integer> flights =
        Participant.named("flights", String.class, Integer.class).local(seats);
    TxId decided = new TxId("decided");
    CompletableFuture<CoordinatorState> stopped = new CompletableFuture<>();
    TccConfig watched =
        CONFIG.withRuntime(
            CONFIG
                .runtime()
                .withListener(state -> {
                  if (state.status() == CoordinatorState.Status.STOPPED) {
                    stopped.complete(state);
                  }
                }));
    try (var log = open(first);
        var otherLog = open(second);
        var before = TccCoordinator.open(log, watched, flights)) {
      Outcome<TccResults> done = before.run(new TxId("done"), LONG, flights.with("12A"));
      assertThat(((Outcome.Done<TccResults>) done).value().of(flights.with("12A"))).isEqualTo(7);
      seats.unavailable = true;
      var pending = before.runAsync(decided, LONG, flights.with("12B"));
      seats.decided.await();
      cluster.stop(leader);
      seats.unavailable = false;
      try (var after = TccCoordinator.open(otherLog, CONFIG, flights)) {
        assertThat(after.run(decided, LONG, flights.with("12B"))).isInstanceOf(Outcome.Done.class);
        assertThat(stopped.get().why()).contains("another coordinator has taken over");
        assertThat(pending.get().id()).isEqualTo(decided);
        assertThat(after.outcome(new TxId("done"))).isPresent();
      }
    }
    assertThat(seats.taken).containsExactly("decided#flights/TRY", "done#flights/TRY");
    assertThat(seats.held).isEmpty();
  }
}
