package io.quorate.core.wal;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Makes the files match the result of a {@link LogScan} before the log accepts appends.
 *
 * <p>A torn tail is zeroed. Otherwise an intact record from the discarded batch could reappear
 * after newer records in a later recovery.
 *
 * <p>Records that are readable but not proven durable are rewritten and fsynced. After a failed
 * fsync, the kernel may keep unwritten pages in its cache and mark them clean. Another fsync alone
 * would not write them, and a power failure would lose records that had already been replayed.
 *
 * <p>A crash during the repair leaves at most a torn tail, which the next recovery repairs.
 */
final class LogRepair {
  private static final int PIECE_BYTES = 256 << 10;

  private LogRepair() {}

  static void repair(Disk disk, LogScan scan) throws IOException {
    Segment last = scan.segments().getLast();
    long next = scan.recovery().nextPosition();
    long proven = Math.max(scan.recovery().provenPosition(), last.first());
    if (proven == scan.dirtyEnd()) {
      return;
    }
    try (DiskFile file = disk.open(last.name())) {
      if (next < scan.dirtyEnd()) {
        zero(file, last.offsetOf(next), last.offsetOf(scan.dirtyEnd()));
        file.force();
      }
      rewrite(file, last.offsetOf(proven), last.offsetOf(next));
      file.force();
    }
  }

  private static void zero(DiskFile file, long from, long to) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(PIECE_BYTES);
    for (long at = from; at < to; at += zeros.capacity()) {
      file.write(zeros.clear().limit((int) Math.min(zeros.capacity(), to - at)), at);
    }
  }

  private static void rewrite(DiskFile file, long from, long to) throws IOException {
    ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
    for (long at = from; at < to; at += piece.capacity()) {
      piece.clear().limit((int) Math.min(piece.capacity(), to - at));
      file.read(piece, at);
      file.write(piece.flip(), at);
    }
  }
}
