package io.quorate.testkit.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LockHeldException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Force;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.TransactionLogException;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.TxHead.Status;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalException;
import io.quorate.core.wal.WalRuntime;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.testkit.disk.SimDisk;
import io.quorate.testkit.internal.TestRecords;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A single-threaded harness for a file log on a simulated disk. It records every request, so that
 * the state after a crash can be compared with {@link FileLogModel}. That state must match a prefix
 * of the requests that includes all acknowledged ones.
 */
final class FileLogWorld {
  static final Duration RETENTION = Duration.ofHours(1);

  static final FileLogConfig SMALL =
      FileLogConfig.defaults()
          .withWal(
              WalConfig.defaults()
                  .segmentBytes(8 << 10)
                  .queueBytesMax(4 << 10)
                  .recordBytesMax(3 << 10)
                  .freeBytesMin(0))
          .withCheckpointBytes(16 << 10)
          .withRetention(RETENTION);

  final FileLogConfig config;
  SimDisk disk;
  long nanos;
  Instant wall = Instant.parse("2026-03-01T12:00:00Z");
  Executor background = Runnable::run;

  final List<FileLogModel.Event> requests = new ArrayList<>();
  int acknowledged;
  long carriedBytes;
  Instant lastNow = Instant.MIN;
  private @Nullable FileTransactionLog log;
  private @Nullable WriteAheadLog wal;
  Epoch epoch = Epoch.NONE;

  FileLogWorld(SimDisk disk, FileLogConfig config) {
    this.disk = disk;
    this.config = config;
  }

  FileTransactionLog log() {
    return requireNonNull(log, "log");
  }

  /** Returns a harness with the same history, on the disk that a crash has left. */
  FileLogWorld after(SimDisk left) {
    FileLogWorld next = new FileLogWorld(left, config);
    next.nanos = nanos;
    next.wall = wall;
    next.requests.addAll(requests);
    next.acknowledged = acknowledged;
    next.lastNow = lastNow;
    return next;
  }

  void open() {
    WriteAheadLog opened =
        WriteAheadLog.open(disk, config.wal(), WalRuntime.inline(() -> nanos, disk.changes() + 17));
    wal = opened;
    log = FileTransactionLog.open(opened, "sim", config, () -> nanos, () -> wall, background);
  }

  void advance(Duration by) {
    nanos += by.toNanos();
    wall = wall.plus(by);
    requireNonNull(wal, "wal").pump();
  }

  void acquire() throws TransactionLogException {
    requests.add(new FileLogModel.Event(nextEpoch(), wall, List.of()));
    epoch = log().acquire("node-1", Duration.ofSeconds(10));
    assertThat(epoch.number()).isEqualTo(requests.getLast().epoch());
    acknowledged = requests.size();
  }

  private long nextEpoch() {
    return requests.stream().mapToLong(FileLogModel.Event::epoch).max().orElse(0) + 1;
  }

  /** Appends records, and adds them to the history unless they are definitely rejected. */
  void append(LogRecord... records) throws TransactionLogException {
    List<LogRecord> all = List.of(records);
    requests.add(new FileLogModel.Event(epoch.number(), wall, all));
    try {
      log().append(epoch, all);
    } catch (TransactionLogException | LogUnavailableException | IllegalStateException refused) {
      requests.removeLast(); // These exceptions guarantee that nothing was written.
      throw refused;
    }
    if (all.stream().anyMatch(r -> r.force() == Force.FORCED)) {
      acknowledged = requests.size();
    }
  }

  /** Reads the log's clock and asserts that it has not gone backwards. */
  void checkClock() {
    Instant now = log().now();
    assertThat(now).isAfterOrEqualTo(lastNow);
    lastNow = now;
  }

  /** Closes the log, which acknowledges all requests. */
  void close() {
    carriedBytes += log().stats().carriedBytes();
    log().close();
    acknowledged = requests.size();
  }

  /** Runs one step, and returns false if the log failed or rejected it. */
  boolean survives(Step step) {
    try {
      step.run();
      return true;
    } catch (LogUnavailableException | IndeterminateException | WalException ended) {
      return false;
    } catch (TransactionLogException refused) {
      return false;
    }
  }

  /** One step of a workload. */
  interface Step {
    void run() throws TransactionLogException;
  }

  private String lines() {
    return log().list(EnumSet.allOf(Status.class), null, 100_000).stream()
        .map(head ->
            FileLogModel.line(log().read(head.tx()), head.status(), head.due(), head.epoch()))
        .collect(Collectors.joining("\n"));
  }

  /** Opens the log and compares its records, due transactions and locks with the model. */
  void openAndCheck() throws TransactionLogException {
    open();
    String found = lines();
    FileLogModel model = null;
    for (int prefix = acknowledged; prefix <= requests.size(); prefix++) {
      FileLogModel candidate = FileLogModel.after(requests.subList(0, prefix));
      candidate.forget(wall, RETENTION);
      if (candidate.lines().equals(found)) {
        model = candidate;
        requests.subList(prefix, requests.size()).removeIf(lost -> !lost.starts());
        break;
      }
    }
    if (model == null) {
      FileLogModel least = FileLogModel.after(requests.subList(0, acknowledged));
      least.forget(wall, RETENTION);
      assertThat(found)
          .as("%d appends requested, %d acknowledged", requests.size(), acknowledged)
          .isEqualTo(least.lines());
      throw new AssertionError("unreachable");
    }
    checkClock();
    long newestKnown = model.newest();
    epoch = log().acquire("node-1", Duration.ofSeconds(10));
    assertThat(epoch.number()).isGreaterThan(newestKnown);
    requests.add(new FileLogModel.Event(epoch.number(), wall, List.of()));
    acknowledged = requests.size();
    Set<TxId> due = new HashSet<>();
    log().due(epoch, 100_000).forEach(head -> due.add(head.tx()));
    assertThat(due).isEqualTo(model.due(log().now()));
    assertThat(heldLocks(model)).isEqualTo(model.locks());
  }

  /** Finds the holders of all locks in the history by trying to acquire them. */
  private Map<String, TxId> heldLocks(FileLogModel model) throws TransactionLogException {
    Set<String> names = new HashSet<>(model.locks().keySet());
    requests.forEach(event -> event.records().forEach(r -> names.addAll(r.locks())));
    Map<String, TxId> held = new TreeMap<>();
    TxId probe = new TxId("probe-" + epoch.number());
    int seq = 0;
    append(TestRecords.begin(probe));
    for (String name : names) {
      try {
        append(TestRecords.locking(TestRecords.step(probe, seq + 1), name));
        seq++;
      } catch (LockHeldException by) {
        held.put(by.lock(), by.holder());
      }
    }
    append(TestRecords.end(probe, seq + 1));
    return held;
  }

  /** Checks that open transactions can finish, new ones can start and old epochs are fenced. */
  void checkStillWorks() throws TransactionLogException {
    for (TxHead head : log().list(EnumSet.of(Status.OPEN, Status.PARKED), null, 100_000)) {
      append(TestRecords.end(head.tx(), head.seq() + 1));
    }
    Epoch old = epoch;
    acquire();
    assertThatThrownBy(() -> log().append(old, List.of(TestRecords.begin(new TxId("zombie")))))
        .isInstanceOf(FencedException.class);
    TxId fresh = new TxId("fresh-" + epoch.number());
    append(TestRecords.begin(fresh), TestRecords.step(fresh, 1));
    append(TestRecords.lazy(TestRecords.end(fresh, 2)));
    close();
    openAndCheck();
    log().close();
  }
}
