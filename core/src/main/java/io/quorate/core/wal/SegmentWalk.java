package io.quorate.core.wal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a segment in contiguous units, each of which is an atomic append or an unreadable
 * range. The iteration ends at the limit or, in the last segment, where only zeros follow.
 */
final class SegmentWalk {

  /**
   * Records that were appended atomically, and are valid only together.
   *
   * @param start the start position
   * @param end the position at which the next unit may start
   * @param intact whether all records are present and valid
   * @param torn whether a torn write explains the first defect of a unit that is not intact
   * @param frames the valid headers
   */
  record Unit(long start, long end, boolean intact, boolean torn, List<Frame> frames) {

    boolean isSeal() {
      return intact && frames.getFirst().has(Frame.SEAL);
    }

    /** Returns the number of records, excluding seals. */
    int records() {
      return (int) frames.stream().filter(frame -> !frame.has(Frame.SEAL)).count();
    }
  }

  private final SegmentReader reader;
  private final long limit;

  /**
   * Whether trailing zeros mark the end of the log. In all but the last segment they mean data
   * loss.
   */
  private final boolean endsInZeros;

  private long at;

  // The unit being read.
  private List<Frame> frames = new ArrayList<>();
  private boolean intact;
  private boolean torn;

  /**
   * Creates an iterator that starts at {@code from}.
   *
   * @param limit the start of the next segment, or the end of the file for the last segment
   */
  SegmentWalk(SegmentReader reader, long from, long limit, boolean last) {
    this.reader = reader;
    this.at = from;
    this.limit = limit;
    this.endsInZeros = last;
  }

  /** The next unit, or null at the end. */
  @Nullable Unit next() throws IOException {
    long start = at;
    frames = new ArrayList<>();
    intact = true;
    torn = false;
    boolean open = true;
    while (open) {
      Frame frame = at < limit ? reader.frameAt(at) : null;
      if (frame != null && frame.end() > limit) {
        frame = null;
      }
      if (frame == null && isEnd()) {
        if (at == start) {
          return null;
        }
        damaged(true);
        break;
      }
      boolean first = at == start;
      if (frame == null) {
        skipDamage();
      } else if (first || frame.has(Frame.CONTINUED)) {
        take(frame, first);
        open = frame.has(Frame.CONTINUES);
      } else {
        Frame before = frames.isEmpty() ? null : frames.getLast();
        if (before != null && before.has(Frame.CONTINUES)) {
          damaged(false);
        }
        open = false;
      }
    }
    return new Unit(start, at, intact, torn, List.copyOf(frames));
  }

  private boolean isEnd() throws IOException {
    return at >= limit || (endsInZeros && reader.isZero(at, limit));
  }

  private void take(Frame frame, boolean first) throws IOException {
    if (first && frame.has(Frame.CONTINUED)) {
      damaged(false);
    }
    if (!reader.isPayloadIntact(frame)) {
      damaged(reader.isTorn(frame));
    }
    frames.add(frame);
    at = frame.end();
  }

  private void skipDamage() throws IOException {
    damaged(reader.isHeaderTorn(at));
    long next = reader.nextFrame(at + Frame.ALIGN, limit);
    at = next == limit && endsInZeros ? reader.writtenEnd(at, limit) : next;
  }

  /**
   * Marks the unit as damaged. The first defect classifies it, because nothing after a torn write
   * was acknowledged.
   */
  private void damaged(boolean byCrash) {
    if (intact) {
      intact = false;
      torn = byCrash;
    }
  }
}
