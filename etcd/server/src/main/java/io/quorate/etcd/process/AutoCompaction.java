package io.quorate.etcd.process;

import io.quorate.etcd.store.Store;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.OptionalLong;

/**
 * Decides when the history is compacted: to keep that of some time, or some number of revisions.
 * Not thread-safe.
 */
final class AutoCompaction {
  private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();
  private static final long CHECK_NANOS = Duration.ofMinutes(5).toNanos();
  private static final int SAMPLES = 10;

  /** The revision at some time. */
  private record Sample(long nanos, long revision) {}

  private final long keptNanos;
  private final long keptRevisions;
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private long lastNanos;

  private AutoCompaction(long keptNanos, long keptRevisions, long now) {
    this.keptNanos = keptNanos;
    this.keptRevisions = keptRevisions;
    lastNanos = now;
  }

  /** As the flags want it; nothing is compacted with a retention of 0. */
  static AutoCompaction of(Flags flags, long now) {
    return switch (flags.get(Flags.COMPACTION_MODE)) {
      case "periodic" -> new AutoCompaction(duration(flags).toNanos(), 0, now);
      case "revision" -> new AutoCompaction(0, flags.number(Flags.COMPACTION_RETENTION, 0), now);
      default -> throw flags.wrong(Flags.COMPACTION_MODE, "periodic or revision");
    };
  }

  /** A number of hours, or a duration such as 1h30m. */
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

  /** The revision to compact now; 0 for none. */
  long due(long now, long revision) {
    if (keptRevisions > 0) {
      if (now - lastNanos < CHECK_NANOS) {
        return 0;
      }
      lastNanos = now;
      return Math.max(0, revision - keptRevisions);
    }
    return keptNanos == 0 ? 0 : dueByTime(now, revision);
  }

  private long dueByTime(long now, long revision) {
    long step = Math.min(keptNanos, HOUR_NANOS) / SAMPLES;
    if (samples.isEmpty() || now - samples.getLast().nanos >= step) {
      samples.add(new Sample(now, revision));
    }
    if (now - lastNanos < Math.min(keptNanos, HOUR_NANOS)) {
      return 0;
    }
    long due = 0;
    while (!samples.isEmpty() && now - samples.getFirst().nanos >= keptNanos) {
      due = samples.remove().revision;
      lastNanos = now;
    }
    return due;
  }
}
