package io.quorate.core.wal;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import java.time.Duration;

/**
 * The disk and memory settings of a {@link WriteAheadLog}. Immutable; start from {@link
 * #defaults()}.
 *
 * <p>The log uses two direct buffers, which start at 256 KiB and grow on demand to at most {@code
 * queueBytesMax} each. On disk, it uses the data that has not been truncated, plus up to two
 * segments: the active one and a preallocated spare.
 *
 * @param segmentBytes the size of a segment file, which is zero-filled in advance; default 64 MiB,
 *     from {@value #SEGMENT_BYTES_MIN} to {@value #SEGMENT_BYTES_MAX}. Larger segments mean fewer
 *     rollovers (about a millisecond each), but a coarser {@link WriteAheadLog#truncateBefore} and
 *     slower creation
 * @param queueBytesMax the number of encoded bytes that may be queued before appends block; default
 *     16 MiB plus 4 KiB, from one record of {@code recordBytesMax} to one segment
 * @param recordBytesMax the maximum payload size of a record, and the maximum total size of one
 *     {@link WriteAheadLog#appendAll} including headers; default 16 MiB, from 1 to the most that
 *     fits in a segment
 * @param freeBytesMin the disk space, in bytes, that must remain free after a segment is
 *     preallocated; otherwise {@link Room#NORMAL} appends are rejected. Default 64 MiB; 0 or more
 * @param idleAfter how long a lazy record waits for a batch before it is fsynced on its own, and
 *     how long after the last batch the log writes a seal that proves the batch durable; default 10
 *     ms, from 1 ms to 1 minute. A shorter delay narrows the window in which damage can only be
 *     classified as <em>suspect</em>. The seal costs one fsync each time the log becomes idle
 * @param onRot the behavior of {@code open} when records that were, or may have been, acknowledged
 *     are unreadable; default {@link OnRot#REFUSE}
 */
public record WalConfig(
    int segmentBytes,
    int queueBytesMax,
    int recordBytesMax,
    long freeBytesMin,
    Duration idleAfter,
    OnRot onRot) {

  /** The minimum segment size, in bytes. */
  public static final int SEGMENT_BYTES_MIN = 8 << 10;

  /** The maximum segment size, in bytes. */
  public static final int SEGMENT_BYTES_MAX = 1 << 30;

  private static final Duration IDLE_MIN = Duration.ofMillis(1);
  private static final Duration IDLE_MAX = Duration.ofMinutes(1);

  /** The policy for opening a log in which acknowledged records are, or may be, lost. */
  public enum OnRot {
    /** Fails with {@link WalCorruptException}. Use this if the log is the only copy of the data. */
    REFUSE,
    /**
     * Opens the log, delivers the readable records and lists the lost ranges in {@link
     * Recovery#lost}. Use this if the data can be restored from replicas.
     */
    REPORT
  }

  public WalConfig {
    requireNonNull(idleAfter, "idleAfter");
    requireNonNull(onRot, "onRot");
    if (segmentBytes < SEGMENT_BYTES_MIN
        || segmentBytes > SEGMENT_BYTES_MAX
        || segmentBytes % SegmentHeader.BYTES != 0) {
      throw new IllegalArgumentException(
          "segmentBytes: %d (expected: a multiple of %d, %d..%d)"
              .formatted(segmentBytes, SegmentHeader.BYTES, SEGMENT_BYTES_MIN, SEGMENT_BYTES_MAX));
    }
    int payloadMax = segmentBytes - SegmentHeader.BYTES - 2 * Frame.HEADER_BYTES - Frame.ALIGN;
    if (recordBytesMax < 1 || recordBytesMax > payloadMax) {
      throw new IllegalArgumentException(
          "recordBytesMax: %d (expected: 1..%d, to fit in a segment)"
              .formatted(recordBytesMax, payloadMax));
    }
    if (queueBytesMax < Frame.bytes(recordBytesMax) || queueBytesMax > segmentBytes) {
      throw new IllegalArgumentException(
          "queueBytesMax: %d (expected: %d..%d, one record to one segment)"
              .formatted(queueBytesMax, Frame.bytes(recordBytesMax), segmentBytes));
    }
    Require.atLeast("freeBytesMin", freeBytesMin, 0);
    Require.within("idleAfter", idleAfter, IDLE_MIN, IDLE_MAX);
  }

  /**
   * Returns the defaults: 64 MiB segments, records of up to 16 MiB, and refusal to open a corrupt
   * log.
   */
  public static WalConfig defaults() {
    return new WalConfig(
        64 << 20, (16 << 20) + 4096, 16 << 20, 64 << 20, Duration.ofMillis(10), OnRot.REFUSE);
  }

  /**
   * Returns a copy with the given segment size, in bytes. It also sets the maximum record size to a
   * quarter of a segment and the queue capacity to half of a segment, each capped at its default.
   */
  public WalConfig segmentBytes(int segmentBytes) {
    int record = Math.min(segmentBytes / 4, 16 << 20);
    int queue = Math.min(segmentBytes / 2, (16 << 20) + 4096);
    return new WalConfig(segmentBytes, queue, record, freeBytesMin, idleAfter, onRot);
  }

  /** Returns a copy with the given queue capacity, in bytes. */
  public WalConfig queueBytesMax(int queueBytesMax) {
    return new WalConfig(
        segmentBytes, queueBytesMax, recordBytesMax, freeBytesMin, idleAfter, onRot);
  }

  /** Returns a copy with the given maximum record size, in bytes. */
  public WalConfig recordBytesMax(int recordBytesMax) {
    return new WalConfig(
        segmentBytes, queueBytesMax, recordBytesMax, freeBytesMin, idleAfter, onRot);
  }

  /** Returns a copy with the given minimum of free disk space, in bytes. */
  public WalConfig freeBytesMin(long freeBytesMin) {
    return new WalConfig(
        segmentBytes, queueBytesMax, recordBytesMax, freeBytesMin, idleAfter, onRot);
  }

  /** Returns a copy with the given delay for flushing lazy records and writing a seal. */
  public WalConfig idleAfter(Duration idleAfter) {
    return new WalConfig(
        segmentBytes, queueBytesMax, recordBytesMax, freeBytesMin, idleAfter, onRot);
  }

  /** Returns a copy with the given corruption policy. */
  public WalConfig onRot(OnRot onRot) {
    return new WalConfig(
        segmentBytes, queueBytesMax, recordBytesMax, freeBytesMin, idleAfter, onRot);
  }
}
