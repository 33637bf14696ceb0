package io.quorate.testkit.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.wal.LostRange;
import io.quorate.core.wal.Recovery;
import io.quorate.core.wal.Room;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalEntry;
import io.quorate.core.wal.WalException;
import io.quorate.core.wal.WalRecord;
import io.quorate.core.wal.WalRuntime;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.testkit.disk.SimDisk;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A harness for a write-ahead log on a simulated disk. It records every append, so that each
 * recovery can be checked: the log must hold a prefix of the appends that includes all acknowledged
 * ones and splits no atomic append.
 */
final class WalWorld {
  static final WalConfig SMALL =
      WalConfig.defaults()
          .segmentBytes(16 << 10)
          .queueBytesMax(8 << 10)
          .recordBytesMax(3 << 10)
          .freeBytesMin(0);

  /** A requested append. */
  record RequestedAppend(long group, int type, int stream, long word0, byte[] payload) {}

  final WalConfig config;
  SimDisk disk;
  @Nullable WriteAheadLog log;
  long nanos;

  /** The appended records in position order. Those lost in a crash are removed after recovery. */
  final List<WalRecord> appended = new ArrayList<>();

  /** The append to which each element of {@link #appended} belongs. */
  final List<Long> groups = new ArrayList<>();

  private long group;
  long acknowledged;
  long truncated;
  private long counter;

  WalWorld(SimDisk disk, WalConfig config) {
    this.disk = disk;
    this.config = config;
  }

  static WalWorld opened() {
    WalWorld world = new WalWorld(new SimDisk(), SMALL);
    world.open();
    return world;
  }

  WriteAheadLog log() {
    WriteAheadLog open = log;
    assertThat(open).as("log").isNotNull();
    return open;
  }

  /**
   * Returns an independent harness with the same history on another disk. Its log is not open yet.
   */
  WalWorld fork(SimDisk on) {
    WalWorld fork = new WalWorld(on, config);
    fork.nanos = nanos;
    fork.appended.addAll(appended);
    fork.groups.addAll(groups);
    fork.group = group;
    fork.acknowledged = acknowledged;
    fork.truncated = truncated;
    fork.counter = counter;
    return fork;
  }

  WriteAheadLog open() {
    log = WriteAheadLog.open(disk, config, WalRuntime.inline(() -> nanos, disk.changes() + 17));
    return log;
  }

  /**
   * Bytes that differ per record; every third has zeros in the middle, every third ends in zeros.
   */
  static byte[] payload(long seed, int bytes) {
    byte[] payload = new byte[bytes];
    for (int i = 0; i < bytes; i++) {
      boolean zero = i > 40 && (seed % 3 == 0 && i < bytes - 8 || seed % 3 == 1);
      payload[i] = zero ? 0 : (byte) (seed * 31 + i * 7 + 1);
    }
    return payload;
  }

  long append(int bytes, boolean forced) {
    long id = ++counter;
    byte[] payload = payload(id, bytes);
    int type = (int) (id % 256);
    int stream = (int) (id * 257 % 65536);
    long end = log().append(type, stream, id, ~id, payload, forced);
    group++;
    remember(end, type, stream, id, payload, forced);
    return end;
  }

  long appendAll(boolean forced, int... sizes) {
    List<WalEntry> entries = new ArrayList<>();
    long first = counter + 1;
    long bytes = 0;
    for (int size : sizes) {
      long id = ++counter;
      entries.add(
          new WalEntry(
              (int) (id % 256),
              (int) (id * 257 % 65536),
              id,
              ~id,
              ByteBuffer.wrap(payload(id, size))));
      bytes += WriteAheadLog.encodedBytes(size);
    }
    long end = log().appendAll(entries, forced, Room.NORMAL);
    group++;
    long at = end - bytes;
    for (int i = 0; i < sizes.length; i++) {
      WalEntry e = entries.get(i);
      at += WriteAheadLog.encodedBytes(sizes[i]);
      remember(at, e.type(), e.stream(), first + i, e.payload().array(), forced);
    }
    return end;
  }

  private void remember(long end, int type, int stream, long id, byte[] payload, boolean forced) {
    long start = end - WriteAheadLog.encodedBytes(payload.length);
    appended.add(new WalRecord(start, end, type, stream, id, ~id, forced, payload));
    groups.add(group);
  }

  void await(long position) {
    log().awaitDurable(position);
    acknowledged = Math.max(acknowledged, position);
  }

  void appendDurably(int bytes) {
    await(append(bytes, true));
  }

  void truncateBefore(long position) {
    // Recorded first, because a failed call may still delete segments.
    truncated = Math.max(truncated, position);
    log().truncateBefore(position);
  }

  void idle() {
    nanos += Duration.ofMillis(11).toNanos();
    log().pump();
  }

  void close() {
    log().close();
    acknowledged = appended.isEmpty() ? acknowledged : appended.getLast().end();
    log = null;
  }

  List<WalRecord> replayed() {
    List<WalRecord> records = new ArrayList<>();
    log().replay(log().firstPosition(), records::add);
    return records;
  }

  /**
   * Reopens the log and checks the recovered records. Unacknowledged records that were lost are
   * dropped from the history, so that the test can continue.
   */
  void reopenAndCheck() {
    open();
    assertThat(log().recovery().lost()).isEmpty();
    List<WalRecord> found = replayed();
    long first = log().firstPosition();
    assertThat(first).isLessThanOrEqualTo(truncated);
    List<WalRecord> expected = new ArrayList<>();
    int truncatedRecords = 0;
    for (WalRecord each : appended) {
      if (each.start() >= first) {
        expected.add(each);
      } else {
        truncatedRecords++;
      }
    }
    assertThat(found.size()).isLessThanOrEqualTo(expected.size());
    assertThat(found).isEqualTo(expected.subList(0, found.size()));
    assertThat(log().recovery().records()).isEqualTo(found.size());
    int kept = truncatedRecords + found.size();
    assertThat(appended.subList(kept, appended.size()))
        .as("lost records, which must all end after the acknowledged position %d", acknowledged)
        .allMatch(each -> each.end() > acknowledged);
    assertThat(log().durablePosition()).isGreaterThanOrEqualTo(acknowledged);
    assertThat(log().nextPosition()).isEqualTo(log().recovery().nextPosition());
    if (kept > 0 && kept < appended.size()) {
      assertThat(groups.get(kept - 1))
          .as("an atomic append must not be split")
          .isNotEqualTo(groups.get(kept));
    }
    appended.subList(kept, appended.size()).clear();
    groups.subList(kept, groups.size()).clear();
    acknowledged = Math.max(acknowledged, log().durablePosition());
  }

  /** Checks that the recovered log accepts appends, and then closes and reopens cleanly. */
  void checkStillWorks() {
    appendDurably(100);
    appendDurably(700);
    close();
    reopenAndCheck();
    assertThat(log().recovery().verdict()).isEqualTo(Recovery.Verdict.CLEAN);
    close();
  }

  /** Runs a step, and returns false if it throws a {@link WalException}. */
  static boolean survives(Runnable step) {
    try {
      step.run();
      return true;
    } catch (WalException failed) {
      return false;
    }
  }

  /**
   * Opens the log with the {@code REPORT} policy. Checks that it delivers only records that were
   * appended, and reports every missing acknowledged record as lost.
   */
  static Recovery checkReported(SimDisk disk, WalWorld truth, long acknowledged) {
    WalConfig reporting = truth.config.onRot(WalConfig.OnRot.REPORT);
    WriteAheadLog log = WriteAheadLog.open(disk, reporting, WalRuntime.inline(() -> 0, 1));
    Recovery recovery = log.recovery();
    List<WalRecord> found = new ArrayList<>();
    log.replay(log.firstPosition(), found::add);
    int next = 0;
    for (WalRecord each : truth.appended) {
      if (next < found.size() && found.get(next).equals(each)) {
        next++;
      } else if (each.end() <= acknowledged) {
        assertThat(recovery.lost()).as("missing: %s", each).anyMatch(range -> covers(range, each));
      }
    }
    assertThat(next).as("replayed records that match an append: %s", found).isEqualTo(found.size());
    assertThat(recovery.records()).isEqualTo(found.size());
    for (LostRange range : recovery.lost()) {
      for (LostRange.Name name : range.named()) {
        assertThat(truth.appended)
            .anyMatch(each ->
                each.start() == name.start()
                    && each.end() == name.end()
                    && each.type() == name.type()
                    && each.stream() == name.stream()
                    && each.word0() == name.word0()
                    && each.word1() == name.word1());
      }
    }
    long end = log.append(9, 9, 9, 9, Arrays.copyOf(new byte[] {1}, 60), true);
    log.awaitDurable(end);
    log.close();
    WriteAheadLog again = WriteAheadLog.open(disk, reporting, WalRuntime.inline(() -> 0, 2));
    List<WalRecord> foundAgain = new ArrayList<>();
    again.replay(again.firstPosition(), foundAgain::add);
    assertThat(foundAgain.subList(0, found.size())).isEqualTo(found);
    assertThat(foundAgain).hasSize(found.size() + 1);
    assertThat(foundAgain.getLast().end()).isEqualTo(end);
    again.close();
    return recovery;
  }

  private static boolean covers(LostRange range, WalRecord lost) {
    return range.start() <= lost.start() && range.end() >= lost.end();
  }
}
