package io.quorate.core.wal;

import java.util.List;

/**
 * The result of the crash recovery that runs when a log is opened.
 *
 * <p>A bit flip in the zero-filled space directly after the end of the log can also be reported as
 * {@link Verdict#SUSPECT}, because it is indistinguishable from a damaged record.
 *
 * <p>The lost ranges stay listed until they are truncated. If a record becomes corrupt while the
 * log is open, a replay stops there, and the caller can resume after the lost range.
 *
 * @param verdict the most severe condition found
 * @param firstPosition the oldest position that the log retains
 * @param provenPosition the position up to which later records, a seal or a later segment prove
 *     that the log was durable. Beyond it, recovery cannot determine what was acknowledged
 * @param nextPosition the position of the next append; all records delivered before it are durable
 * @param records the number of records that can be replayed
 * @param tornBytes the number of bytes truncated from an incomplete last batch, none of which was
 *     acknowledged
 * @param lost the unreadable ranges in order; empty unless the verdict is {@link Verdict#SUSPECT}
 *     or {@link Verdict#ROTTEN}
 */
public record Recovery(
    Verdict verdict,
    long firstPosition,
    long provenPosition,
    long nextPosition,
    long records,
    long tornBytes,
    List<LostRange> lost) {

  /** The conditions in which a log can be found, in order of increasing severity. */
  public enum Verdict {
    /** The log is intact. */
    CLEAN,
    /**
     * A crash interrupted the last batch (a torn write). None of the missing data was acknowledged.
     */
    TORN,
    /**
     * The last batch is damaged in a way that a crash cannot explain, and it may have been
     * acknowledged.
     */
    SUSPECT,
    /** Data that had been durable is corrupt. */
    ROTTEN
  }

  public Recovery {
    lost = List.copyOf(lost);
  }
}
