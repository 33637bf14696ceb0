package io.quorate.etcd.process;

import io.quorate.etcd.internal.store.Store;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.OptionalLong;

/**
 * Schedules automatic compaction, which retains either a period of history or a number of
 * revisions. Not thread-safe.
 */
final class AutoCompaction {
  private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();
  private static final long CHECK_NANOS = Duration.ofMinutes(5).toNanos();
  private static final int SAMPLES = 10;

  /** The revision that was current at a point in time. */
  private record Sample(long nanos, long revision) {}

  private final long retentionNanos;
  private final long retentionRevisions;
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private long lastNanos;

  private AutoCompaction(long retentionNanos, long retentionRevisions, long now) {
    this.retentionNanos = retentionNanos;
    this.retentionRevisions = retentionRevisions;
    lastNanos = now;
  }

  /** Creates the schedule from the flags. A retention of 0 disables compaction. */
  static AutoCompaction of(Flags flags, long now) {
    return switch (flags.get(Flags.COMPACTION_MODE)) {
      case "periodic" -> new AutoCompaction(duration(flags).toNanos(), 0, now);
      case "revision" -> new AutoCompaction(0, flags.number(Flags.COMPACTION_RETENTION, 0), now);
      default -> throw flags.wrong(Flags.COMPACTION_MODE, "periodic or revision");
    };
  }

  /** Parses the retention, which is a number of hours or a duration such as 1h30m. */
  private static Duration duration(Flags flags) {
    String text = flags.get(Flags.COMPACTION_RETENTION);
    return text.matches("\\d{1,6}")
        ? Duration.ofHours(Long.parseLong(text))
        : flags.duration(Flags.COMPACTION_RETENTION, "hours, or a duration like 1h30m");
  }

  /** Returns the revision to which a store is to be compacted now, if any. */
  OptionalLong next(long now, Store store) {
    long revision = due(now, store.revision());
    // A store that was never compacted is at -1, but 0 means that nothing is due.
    return revision > Math.max(0, store.compacted())
        ? OptionalLong.of(revision)
        : OptionalLong.empty();
  }

  /** Returns the revision to compact to, or 0 if no compaction is due. */
  long due(long now, long revision) {
    if (retentionRevisions > 0) {
      if (now - lastNanos < CHECK_NANOS) {
        return 0;
      }
      lastNanos = now;
      return Math.max(0, revision - retentionRevisions);
    }
    return retentionNanos == 0 ? 0 : dueByTime(now, revision);
  }

  private long dueByTime(long now, long revision) {
    long step = Math.min(retentionNanos, HOUR_NANOS) / SAMPLES;
    if (samples.isEmpty() || now - samples.getLast().nanos >= step) {
      samples.add(new Sample(now, revision));
    }
    if (now - lastNanos < Math.min(retentionNanos, HOUR_NANOS)) {
      return 0;
    }
    long due = 0;
    while (!samples.isEmpty() && now - samples.getFirst().nanos >= retentionNanos) {
      due = samples.remove().revision;
      lastNanos = now;
    }
    return due;
  }
}
