package io.quorate.raftsim.soak;

import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.Recovery;
import io.quorate.core.wal.WalContents;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Corrupts the log of a node that is down, only in ways that the node can detect, because no
 * protocol tolerates an undetected loss of durable data.
 */
final class LogDamage {
  /** The corruption begins at most this far before the end: older records may be obsolete. */
  private static final int TAIL_BYTES = 16 << 10;

  /** Where the records of a segment begin. */
  private static final int HEADER_BYTES = 4096;

  private static final String SEGMENT = ".wal";

  /**
   * The prefix of the two files with the state of group 0, which record up to where the log was
   * durable.
   */
  private static final String STATE = "hard-state-00000-";

  private static final int STATE_BYTES = 52;
  private static final int DURABLE_POSITION_OFFSET = 40;

  /** The description if the log had no durable data to corrupt. */
  static final String NOTHING = "its log had no durable data to corrupt";

  private final Path log;
  private final Random random;

  /** Prepares the corruption of a log. */
  LogDamage(Path log, Random random) {
    this.log = log;
    this.random = random;
  }

  /** Removes the end of the log: overwrites it with zeros. */
  String loseEnd() throws IOException {
    long durablePosition = Math.min(durablePositionInStateFiles(), recovery().nextPosition());
    NavigableMap<Long, Path> segments = segments();
    long from = randomPositionBefore(durablePosition);
    if (from < 0) {
      return NOTHING;
    }
    for (Path later : segments.tailMap(from, false).values()) {
      Files.delete(later);
    }
    try (RandomAccessFile file = open(segments, from)) {
      long size = file.length();
      file.setLength(file.getFilePointer());
      file.setLength(size);
    }
    return "its log was erased from position %d".formatted(from);
  }

  /** Flips one bit of a record; not of its padding, which has no checksum and no meaning. */
  String flipBit() throws IOException {
    long durablePosition = recovery().provenPosition();
    for (long at = randomPositionBefore(durablePosition);
        at >= 0;
        at = randomPositionBefore(durablePosition)) {
      int bit = random.nextInt(Byte.SIZE);
      flip(at, bit);
      if (!recovery().lost().isEmpty()) {
        return "its log has a flipped bit at position %d".formatted(at);
      }
      flip(at, bit);
    }
    return NOTHING;
  }

  private void flip(long position, int bit) throws IOException {
    try (RandomAccessFile file = open(segments(), position)) {
      long offset = file.getFilePointer();
      int was = file.read();
      file.seek(offset);
      file.write(was ^ (1 << bit));
    }
  }

  private Recovery recovery() {
    return WalContents.read(new FileSystemDisk(log)).recovery();
  }

  /** A random position near the end; -1 if there is none. */
  private long randomPositionBefore(long end) {
    long start = Math.max(recovery().firstPosition(), end - TAIL_BYTES);
    return start < end ? random.nextLong(start, end) : -1;
  }

  /** The segments by the position at which they begin, which is their name. */
  private NavigableMap<Long, Path> segments() throws IOException {
    NavigableMap<Long, Path> segments = new TreeMap<>();
    try (Stream<Path> files = Files.list(log)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (name.endsWith(SEGMENT)) {
          segments.put(Long.parseLong(name.replace(SEGMENT, ""), 16), file);
        }
      }
    }
    return segments;
  }

  /** Opens the segment that holds a position, at that position. */
  private static RandomAccessFile open(NavigableMap<Long, Path> segments, long position)
      throws IOException {
    var segment = segments.floorEntry(position);
    if (segment == null) {
      throw new IOException("position %d: in no segment of %s".formatted(position, segments));
    }
    RandomAccessFile file = new RandomAccessFile(segment.getValue().toFile(), "rw");
    file.seek(HEADER_BYTES + position - segment.getKey());
    return file;
  }

  /** The position up to which the log was durable, according to both state files. */
  private long durablePositionInStateFiles() throws IOException {
    long durablePosition = Long.MAX_VALUE;
    for (String which : new String[] {"a", "b"}) {
      byte[] bytes = Files.readAllBytes(log.resolve(STATE + which));
      if (bytes.length < STATE_BYTES) {
        return 0;
      }
      durablePosition =
          Math.min(durablePosition, ByteBuffer.wrap(bytes).getLong(DURABLE_POSITION_OFFSET));
    }
    return durablePosition;
  }
}
