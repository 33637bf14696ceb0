package io.quorate.raftsim.txlog;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.body;
import static io.quorate.testkit.internal.TestRecords.end;
import static io.quorate.testkit.internal.TestRecords.step;
import static io.quorate.testkit.internal.TestRecords.tx;
import static io.quorate.testsupport.Await.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.raft.RaftNode;
import io.quorate.raft.internal.storage.SnapshotStore;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.storage.SnapshotDamagedException;
import io.quorate.raft.txlog.RaftLogConfig;
import io.quorate.raft.txlog.RaftTransactionLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests the replicated transaction log under node failures, network partitions and coordinator
 * failover.
 */
@Execution(ExecutionMode.CONCURRENT)
final class RaftLogFailoverTest {
  private static final Duration LEASE = Duration.ofMinutes(10);

  @TempDir Path root;
  private RaftLogCluster cluster;
  private final List<TransactionLog> logs = new ArrayList<>();

  @BeforeEach
  void start() {
    cluster = new RaftLogCluster(root, 32 << 10, 3);
    cluster.startAll();
  }

  @AfterEach
  void stop() {
    cluster.network().healAll();
    logs.forEach(TransactionLog::close);
    cluster.close();
  }

  private RaftTransactionLog open(long node, Duration timeout) {
    RaftLogCluster.Running running = cluster.node(node);
    RaftLogConfig config =
        RaftLogConfig.defaults().withTimeout(timeout).withBackoff(Duration.ofMillis(5));
    RaftTransactionLog log = RaftTransactionLog.open(running.node(), running.table(), config);
    logs.add(log);
    return log;
  }

  private RaftTransactionLog open(long node) {
    return open(node, Duration.ofSeconds(30));
  }

  /**
   * Opens a log with a short timeout. Retries, because opening can itself time out on a slow
   * machine.
   */
  private RaftTransactionLog openWithShortTimeout(long node, Duration timeout) {
    return await()
        .ignoreException(LogUnavailableException.class)
        .until(() -> open(node, timeout), log -> true);
  }

  @Tag("repeat")
  @Test
  void nothing_acknowledged_is_lost_when_the_leader_stops_and_another_coordinator_takes_over()
      throws Exception {
    long leader = cluster.leader();
    long first = cluster.other(leader);
    long second = 6 - leader - first;
    RaftTransactionLog ann = open(first);
    RaftTransactionLog bob = open(second);
    Map<TxId, Integer> acknowledged = new ConcurrentHashMap<>();

    Epoch annEpoch = ann.acquire("ann", LEASE);
    appendWhile(ann, annEpoch, "ann", acknowledged, () -> cluster.stop(leader));
    ann.release(annEpoch);
    Epoch bobEpoch = bob.acquire("bob", LEASE);
    appendWhile(bob, bobEpoch, "bob", acknowledged, () -> cluster.start(leader));
    assertThatThrownBy(() -> ann.append(annEpoch, List.of(begin(tx("late")))))
        .isInstanceOf(FencedException.class);

    assertThat(acknowledged).hasSizeGreaterThanOrEqualTo(32);
    RaftTransactionLog again = open(leader);
    acknowledged.forEach((tx, count) -> {
      List<LogRecord> records = again.read(tx);
      assertThat(records).as("records of %s", tx).hasSize(count);
      for (int seq = 0; seq < count; seq++) {
        assertThat(records.get(seq)).isEqualTo(uniqueRecord(tx, seq));
      }
    });
    assertThat(again.head(tx("late"))).isEmpty();
  }

  /** Sixteen threads append, each to its transaction, before, during and after an event. */
  private static void appendWhile(
      TransactionLog log,
      Epoch epoch,
      String owner,
      Map<TxId, Integer> acknowledged,
      Runnable event)
      throws Exception {
    AtomicBoolean finished = new AtomicBoolean();
    CountDownLatch allAppending = new CountDownLatch(16);
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Void>> all = new ArrayList<>();
      for (int thread = 0; thread < 16; thread++) {
        TxId tx = tx(owner + "-" + thread);
        Callable<Void> task =
            () -> {
              for (int seq = 0, beyond = 0; beyond < 10; seq++) {
                beyond += finished.get() ? 1 : 0;
                log.append(epoch, List.of(uniqueRecord(tx, seq)));
                acknowledged.put(tx, seq + 1);
                if (seq == 3) {
                  allAppending.countDown();
                }
              }
              return null;
            };
        all.add(executor.submit(task));
      }
      assertThat(allAppending.await(60, SECONDS)).isTrue();
      event.run();
      finished.set(true);
      for (Future<Void> each : all) {
        each.get(120, SECONDS);
      }
    }
  }

  private static LogRecord uniqueRecord(TxId tx, int seq) {
    LogRecord plain = seq == 0 ? begin(tx) : step(tx, seq);
    return body(plain, (tx + "#" + seq).getBytes(java.nio.charset.StandardCharsets.US_ASCII));
  }

  @Test
  @Tag("integration")
  void an_append_retried_after_a_lost_response_does_not_conflict_with_itself() throws Exception {
    long leader = cluster.leader();
    long follower = cluster.other(leader);
    RaftTransactionLog log = open(follower);
    Epoch epoch = log.acquire("ann", LEASE);
    AtomicBoolean finished = new AtomicBoolean();
    Thread linkCutter =
        Thread.ofPlatform()
            .start(() -> {
              while (!finished.get()) {
                // Cut only the return link, so that requests arrive but their responses are
                // lost.
                cluster.network().cut(leader, follower);
                cluster.network().heal(leader, follower);
                try {
                  Thread.sleep(Duration.ofMillis(3));
                } catch (InterruptedException stop) {
                  return;
                }
              }
            });
    try {
      TxId tx = tx("contested");
      for (int seq = 0; seq < 100; seq++) {
        log.append(epoch, List.of(uniqueRecord(tx, seq)));
      }
      assertThat(log.read(tx)).hasSize(100);
    } finally {
      finished.set(true);
      linkCutter.join();
    }
  }

  @Test
  @Tag("integration")
  void a_coordinator_that_was_cut_off_is_fenced_when_it_comes_back() throws Exception {
    long leader = cluster.leader();
    long other = cluster.other(leader);
    RaftTransactionLog before = open(leader);
    Epoch annEpoch = before.acquire("ann", Duration.ofMillis(50));
    TxId tx = tx("contested");
    before.append(annEpoch, List.of(begin(tx), step(tx, 1)));
    RaftTransactionLog ann = openWithShortTimeout(leader, Duration.ofSeconds(2));

    cluster.network().isolate(leader);
    RaftTransactionLog bob = open(other);
    Epoch bobEpoch = acquire(bob, "bob");
    assertThat(bob.due(bobEpoch, 10)).extracting(TxHead::tx).containsExactly(tx);
    assertThatThrownBy(() -> ann.append(annEpoch, List.of(step(tx, 2))))
        .isInstanceOfAny(IndeterminateException.class, LogUnavailableException.class);
    assertThatThrownBy(() -> ann.read(tx)).isInstanceOf(LogUnavailableException.class);
    bob.append(bobEpoch, List.of(end(tx, 2)));

    cluster.network().healAll();
    RaftTransactionLog reconnected = open(leader);
    assertThatThrownBy(() -> reconnected.append(annEpoch, List.of(step(tx, 3))))
        .isInstanceOf(FencedException.class);
    assertThat(reconnected.read(tx)).containsExactly(begin(tx), step(tx, 1), end(tx, 2));
    assertThat(bob.read(tx)).isEqualTo(reconnected.read(tx));
  }

  private static Epoch acquire(TransactionLog log, String owner) {
    return await("the end of the lease")
        .ignoreException(EpochHeldException.class)
        .until(() -> log.acquire(owner, LEASE), epoch -> true);
  }

  @Test
  @Tag("integration")
  void without_a_quorum_no_append_is_acknowledged_and_a_later_read_is_final() throws Exception {
    long survivor = cluster.leader();
    RaftTransactionLog before = open(survivor);
    Epoch epoch = before.acquire("ann", LEASE);
    TxId tx = tx("alone");
    before.append(epoch, List.of(begin(tx)));
    RaftTransactionLog log = openWithShortTimeout(survivor, Duration.ofSeconds(1));
    for (long node = 1; node <= 3; node++) {
      if (node != survivor) {
        cluster.stop(node);
      }
    }
    assertThatThrownBy(() -> log.append(epoch, List.of(step(tx, 1))))
        .isInstanceOfAny(IndeterminateException.class, LogUnavailableException.class);
    assertThatThrownBy(() -> log.head(tx)).isInstanceOf(LogUnavailableException.class);
    assertThatThrownBy(() -> log.acquire("ann", LEASE)).isInstanceOf(LogUnavailableException.class);
    for (long node = 1; node <= 3; node++) {
      if (node != survivor) {
        cluster.start(node);
      }
    }
    int found = readBack(log, tx).size();
    assertThat(found).isBetween(1, 2);
    RaftTransactionLog other = open(cluster.follower());
    assertThat(other.read(tx)).hasSize(found);
    Epoch next = other.acquire("ann", LEASE);
    other.append(next, List.of(step(tx, found)));
    assertThat(readBack(log, tx)).hasSize(found + 1);
  }

  private static List<LogRecord> readBack(TransactionLog log, TxId tx) {
    return await("a quorum")
        .ignoreException(LogUnavailableException.class)
        .until(() -> log.read(tx), records -> true);
  }

  @Test
  @Tag("integration")
  void a_lagging_node_catches_up_from_a_snapshot_and_serves_reads() throws Exception {
    long leader = cluster.leader();
    long lagging = cluster.other(leader);
    cluster.stop(lagging);
    RaftTransactionLog log = open(leader);
    Epoch epoch = log.acquire("ann", LEASE);
    for (int i = 0; i < 200; i++) {
      TxId tx = tx("t" + i);
      log.append(epoch, List.of(body(begin(tx), new byte[1000]), step(tx, 1)));
    }
    cluster.start(lagging);
    RaftTransactionLog late = open(lagging);
    for (int i = 0; i < 200; i++) {
      assertThat(late.read(tx("t" + i))).isEqualTo(log.read(tx("t" + i))).hasSize(2);
    }
    cluster.crashAll();
    cluster.startAll();
    RaftTransactionLog after = open(lagging);
    assertThat(after.read(tx("t199"))).hasSize(2);
    assertThat(after.stats().transactions()).isEqualTo(200);
  }

  @Test
  @Tag("integration")
  void an_expired_session_is_replaced_transparently() throws Exception {
    long node = cluster.leader();
    RaftTransactionLog first = open(node);
    Epoch epoch = first.acquire("ann", LEASE);
    first.append(epoch, List.of(begin(tx("a"))));
    for (int i = 0; i < 4; i++) {
      open(cluster.follower());
    }
    first.append(epoch, List.of(step(tx("a"), 1)));
    assertThatThrownBy(() -> first.append(epoch, List.of(step(tx("a"), 1))))
        .isInstanceOf(SequenceConflictException.class);
    assertThat(first.read(tx("a"))).hasSize(2);
  }

  @Test
  void calls_fail_fast_as_unavailable_after_the_server_is_closed() throws Exception {
    long node = cluster.follower();
    RaftTransactionLog log = open(node, Duration.ofMinutes(5));
    Epoch epoch = log.acquire("ann", LEASE);
    cluster.stop(node);
    long before = System.nanoTime();
    assertThatThrownBy(() -> log.append(epoch, List.of(begin(tx("late")))))
        .isInstanceOf(LogUnavailableException.class);
    assertThatThrownBy(() -> log.read(tx("late"))).isInstanceOf(LogUnavailableException.class);
    log.close();
    assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(Duration.ofMinutes(1));
  }

  @Test
  @Tag("integration")
  void an_oversized_append_is_rejected_and_a_large_valid_one_is_replicated() throws Exception {
    RaftTransactionLog log = open(cluster.follower());
    Epoch epoch = log.acquire("ann", LEASE);
    int limit = RaftLogConfig.defaults().appendBytesMax();
    assertThatThrownBy(() -> log.append(epoch, List.of(body(begin(tx("a")), new byte[limit]))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("appendBytesMax");
    // About 2 MiB, which is within the limits of both the transaction log and the store.
    List<LogRecord> fits = List.of(body(begin(tx("a")), new byte[(2 << 20) - 4096]));
    log.append(epoch, fits);
    assertThat(log.read(tx("a"))).isEqualTo(fits);
  }

  @Test
  @Tag("integration")
  void a_damaged_backup_is_refused_and_an_intact_one_has_the_transactions() throws Exception {
    RaftTransactionLog log = open(1);
    log.append(log.acquire("ann", LEASE), List.of(begin(tx("saved"))));
    RaftNode node = cluster.node(1).node();
    assertThat(log.head(tx("saved"))).isPresent();
    node.snapshot();
    SnapshotMark mark =
        await().until(() -> node.status().join().snapshot(), taken -> taken.index() > 0);
    String name = SnapshotStore.fileName(mark);
    byte[] backup = Files.readAllBytes(cluster.node(1).server().snapshotDirectory(7).resolve(name));
    log.close();
    cluster.close();

    cluster = new RaftLogCluster(root.resolve("new"), 32 << 10, 3);
    for (long id : List.of(1L, 2L, 3L)) {
      Path file =
          Files.createDirectories(root.resolve("new/" + id + "-life-0/snapshots-7")).resolve(name);
      Files.write(file, Arrays.copyOf(backup, backup.length - 60));
      assertThatThrownBy(() -> cluster.start(id)).isInstanceOf(SnapshotDamagedException.class);
      assertThat(file).hasSize(backup.length - 60);
      Files.write(file, backup);
      cluster.start(id);
    }
    assertThat(open(2).head(tx("saved"))).isPresent();
  }
}
