package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.body;
import static io.quorate.testkit.internal.TestRecords.end;
import static io.quorate.testkit.internal.TestRecords.lazy;
import static io.quorate.testkit.internal.TestRecords.locking;
import static io.quorate.testkit.internal.TestRecords.step;
import static io.quorate.testkit.internal.TestRecords.tx;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LockHeldException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.TxHead.Status;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileLogStats;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.wal.WalConfig;
import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.SimDisk;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that checkpoints copy live transactions forward and reclaim the remaining space. */
class FileLogCheckpointTest {
  @TempDir Path root;

  private static final int SEGMENT = 256 << 10;
  private static final int CHECKPOINT = 1 << 20;
  private static final int RETAINED = 256 << 10;

  /** Real files, small enough that a hundred thousand transactions fill them many times. */
  private static FileLogConfig config() {
    return FileLogConfig.defaults()
        .withWal(WalConfig.defaults().segmentBytes(SEGMENT).freeBytesMin(0))
        .withCheckpointBytes(CHECKPOINT)
        .withRetainedBytesMax(RETAINED);
  }

  private static long bytesOf(Path directory) throws IOException {
    long bytes = 0;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        try {
          bytes += Files.size(file);
        } catch (NoSuchFileException truncatedMeanwhile) {
          bytes += 0;
        }
      }
    }
    return bytes;
  }

  @Tag("integration")
  @Test
  void a_hundred_thousand_transactions_keep_the_directory_small() throws Exception {
    // Checkpoints run inline, because background ones can lag behind the appends without bound.
    FileLogHome home = new FileLogHome(root, config(), Runnable::run);
    int longLived = 200;
    long bound;
    long largest = 0;
    FileLogStats stats;
    try (FileTransactionLog log = (FileTransactionLog) home.open()) {
      Epoch epoch = log.acquire("node-1", Duration.ofSeconds(10));
      for (int i = 0; i < longLived; i++) {
        log.append(epoch, List.of(lazy(locking(begin(tx("long-" + i)), "lock-" + i))));
      }
      bound = 2L * CHECKPOINT + 3 * (RETAINED + log.stats().liveBytes()) + 4L * SEGMENT;
      for (int i = 0; i < 100_000; i++) {
        TxId tx = tx("short-" + i);
        log.append(epoch, List.of(lazy(begin(tx))));
        LogRecord last = end(tx, 1);
        log.append(epoch, List.of(i % 512 == 0 ? last : lazy(last)));
        if (i % 1000 == 0) {
          largest = Math.max(largest, bytesOf(home.directory()));
        }
      }
      stats = log.stats();
      assertThat(stats.live()).isEqualTo(longLived);
      assertThat(stats.endedBytes()).isLessThanOrEqualTo(RETAINED);
      assertThat(stats.checkpoints()).isGreaterThan(5);
      home.crash(log);
    }
    assertThat(largest).as("largest directory, in bytes").isLessThan(bound);
    try (TransactionLog log = home.open()) {
      assertThat(log.list(EnumSet.of(Status.OPEN), null, 1000)).hasSizeBetween(200, 700);
      for (int i = 0; i < longLived; i++) {
        assertThat(log.read(tx("long-" + i))).hasSize(1);
      }
      Epoch epoch = log.acquire("node-1", Duration.ofSeconds(10));
      assertThatThrownBy(() -> log.append(epoch, List.of(locking(begin(tx("l")), "lock-7"))))
          .isInstanceOf(LockHeldException.class);
    }
  }

  @Test
  @Tag("repeat")
  void transactions_written_while_checkpoints_run_lose_nothing() throws Exception {
    FileLogHome home = new FileLogHome(root, config());
    Map<TxId, List<LogRecord>> written = new ConcurrentHashMap<>();
    try (FileTransactionLog log = (FileTransactionLog) home.open()) {
      Epoch epoch = log.acquire("node-1", Duration.ofSeconds(10));
      List<Callable<Void>> writers = new ArrayList<>();
      for (int w = 0; w < 8; w++) {
        int writer = w;
        writers.add(() -> {
          for (int round = 0; round < 1200; round++) {
            for (int slot = 0; slot < 4; slot++) {
              TxId tx = tx("w-" + writer + "-" + (round / 8 * 4 + slot));
              LogRecord next = next(tx, round % 8, slot > 0);
              log.append(epoch, List.of(next));
              written.computeIfAbsent(tx, unknown -> new ArrayList<>()).add(next);
            }
          }
          return null;
        });
      }
      try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
        for (Future<Void> each : executor.invokeAll(writers)) {
          each.get(120, TimeUnit.SECONDS);
        }
      }
      await("a checkpoint").until(() -> log.stats().checkpoints() > 0);
      home.crash(log);
    }
    try (TransactionLog log = home.open()) {
      assertThat(written).hasSize(8 * 600);
      written.forEach((tx, records) -> {
        boolean mayBeForgotten = records.getLast().kind() == LogRecord.Kind.END;
        List<LogRecord> read = log.read(tx);
        if (!mayBeForgotten || !read.isEmpty()) {
          assertThat(read).as(tx.value()).isEqualTo(records);
        }
      });
    }
  }

  /** The {@code seq}th of eight records of which the last is fsynced. */
  private static LogRecord next(TxId tx, int seq, boolean ends) {
    LogRecord next =
        switch (seq) {
          case 0 -> begin(tx);
          case 7 -> ends ? end(tx, seq) : step(tx, seq);
          default -> step(tx, seq);
        };
    LogRecord large = body(next, new byte[seq * 40 + 1]);
    return seq < 7 ? lazy(large) : large;
  }

  @Test
  void no_segment_is_deleted_before_its_copies_are_durable() throws Exception {
    FileLogWorld world = new FileLogWorld(new SimDisk(), FileLogWorld.SMALL);
    world.open();
    world.acquire();
    world.append(locking(begin(tx("old")), "a"));
    int checked = 0;
    for (int i = 0; i < 60; i++) {
      TxId tx = tx("short-" + i);
      world.append(body(begin(tx), new byte[900]));
      int before = world.disk.operations().size();
      world.append(end(tx, 1));
      List<Operation> during =
          world.disk.operations().subList(before, world.disk.operations().size());
      if (during.stream().anyMatch(op -> op.kind() == Operation.Kind.DELETE)) {
        checked++;
        FileLogWorld after = world.after(world.disk.copy().afterPowerLoss(Choices.oldest()));
        after.openAndCheck();
        assertThat(after.log().read(tx("old"))).containsExactly(locking(begin(tx("old")), "a"));
        after.log().close();
      }
      // Expires the rest, so that a checkpoint copies only "old".
      world.advance(FileLogWorld.RETENTION);
    }
    assertThat(checked).isGreaterThan(1);
    assertThat(world.log().stats().checkpoints()).isGreaterThan(1);
  }

  @Test
  void a_transaction_larger_than_one_record_survives_checkpoints() throws Exception {
    // Varying the size moves the truncation point within the transaction.
    for (int records = 12; records <= 60; records += 6) {
      assertSurvivesCheckpoints(records);
    }
  }

  private static void assertSurvivesCheckpoints(int records) throws Exception {
    FileLogWorld world = new FileLogWorld(new SimDisk(), FileLogWorld.SMALL);
    world.open();
    world.acquire();
    TxId tx = tx("large");
    List<LogRecord> all = new ArrayList<>();
    for (int seq = 0; seq < records; seq++) {
      LogRecord next = body(seq == 0 ? begin(tx) : step(tx, seq), new byte[500]);
      all.add(next);
      world.append(next);
    }
    // A growing transaction shifts the truncation point, so that it sometimes falls inside a copy.
    TxId growing = tx("growing");
    world.append(begin(growing));
    long seen = 0;
    for (int i = 0; seen < 5; i++) {
      world.append(body(begin(tx("short-" + i)), new byte[900]), end(tx("short-" + i), 1));
      world.append(body(step(growing, i + 1), new byte[200]));
      world.advance(FileLogWorld.RETENTION);
      if (world.log().stats().checkpoints() > seen) {
        seen = world.log().stats().checkpoints();
        FileLogWorld after = world.after(world.disk.copy().afterPowerLoss(Choices.oldest()));
        after.openAndCheck();
        assertThat(after.log().read(tx)).as("of %d records", records).isEqualTo(all);
        after.log().close();
      }
    }
    assertThat(world.log().read(tx)).isEqualTo(all);
  }

  @Test
  void a_checkpoint_preserves_transaction_heads_and_the_epoch() throws Exception {
    FileLogWorld world = new FileLogWorld(new SimDisk(), FileLogWorld.SMALL);
    world.open();
    world.acquire();
    TxId tx = tx("carried");
    world.append(begin(tx));
    world.advance(Duration.ofMinutes(3));
    world.acquire();
    world.append(step(tx, 1));
    world.acquire();
    TxHead head = world.log().head(tx).orElseThrow();
    for (int i = 0; i < 200; i++) {
      world.append(body(begin(tx("short-" + i)), new byte[900]), end(tx("short-" + i), 1));
      world.advance(FileLogWorld.RETENTION);
    }
    assertThat(world.log().stats().carriedBytes()).isPositive();
    assertThat(world.log().head(tx)).contains(head);
    FileLogWorld after = world.after(world.disk.afterPowerLoss(Choices.oldest()));
    after.open();
    assertThat(after.log().head(tx)).contains(head);
    Epoch next = after.log().acquire("node-1", Duration.ofSeconds(1));
    assertThat(next.number()).as("the newest epoch survives truncation").isEqualTo(4);
    after.log().close();
  }

  @Test
  void a_finished_transaction_is_evicted_after_the_retention_time() throws Exception {
    FileLogWorld world = new FileLogWorld(new SimDisk(), FileLogWorld.SMALL);
    world.open();
    world.acquire();
    world.append(begin(tx("a")), end(tx("a"), 1));
    world.advance(FileLogWorld.RETENTION.minusSeconds(1));
    world.append(begin(tx("b")), end(tx("b"), 1));
    assertThat(world.log().head(tx("a"))).isPresent();
    world.advance(Duration.ofSeconds(1));
    assertThat(world.log().due(world.epoch, 1)).isEmpty();
    assertThat(world.log().head(tx("a"))).isEmpty();
    assertThat(world.log().read(tx("a"))).isEmpty();
    assertThat(world.log().head(tx("b"))).isPresent();
    world.append(begin(tx("a")));
    assertThat(world.log().stats()).returns(1, FileLogStats::live).returns(1, FileLogStats::ended);
    world.close();
    world.openAndCheck();
    world.checkStillWorks();
  }

  @Test
  void the_size_limit_evicts_the_oldest_finished_transactions() throws Exception {
    FileLogWorld world =
        new FileLogWorld(new SimDisk(), FileLogWorld.SMALL.withRetainedBytesMax(4 << 10));
    world.open();
    world.acquire();
    for (int i = 0; i < 20; i++) {
      world.append(begin(tx("short-" + i)), end(tx("short-" + i), 1));
      assertThat(world.log().stats().endedBytes()).isLessThanOrEqualTo(4 << 10);
    }
    List<TxHead> left = world.log().list(EnumSet.of(Status.ENDED), null, 100);
    assertThat(left).hasSizeBetween(4, 8);
    int oldest = 20 - left.size();
    for (int i = 0; i < 20; i++) {
      assertThat(world.log().head(tx("short-" + i)).isPresent()).isEqualTo(i >= oldest);
    }
  }

  @Test
  void a_rejected_checkpoint_task_is_retried_and_fails_no_append() throws Exception {
    FileLogWorld world = new FileLogWorld(new SimDisk(), FileLogWorld.SMALL);
    int[] submissions = {0};
    world.background =
        task -> {
          if (submissions[0]++ < 2) {
            throw new RejectedExecutionException("drill");
          }
          task.run();
        };
    world.open();
    world.acquire();
    for (int i = 0; world.log().stats().checkpoints() == 0; i++) {
      assertThat(i).as("appends until there is a checkpoint").isLessThan(100);
      world.append(body(begin(tx("short-" + i)), new byte[900]), end(tx("short-" + i), 1));
      world.advance(FileLogWorld.RETENTION);
    }
    assertThat(submissions[0]).isEqualTo(3);
    world.close();
    world.wall = world.wall.plusSeconds(10);
    world.openAndCheck();
    world.checkStillWorks();
  }
}
