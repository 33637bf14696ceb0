package io.quorate.core.wal;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the files of a log: its segments and the spare, which is the preallocated next segment.
 *
 * <p>A segment is created in steps. The file {@code spare.tmp} is zero-filled, fsynced and renamed
 * to {@code spare}. At rollover, the header is written and fsynced, the file is renamed to its
 * {@code .wal} name, and the directory is fsynced. A {@code .wal} file therefore always has a
 * header and allocated disk space, and a crash leaves only spare files, which {@code open} reuses
 * or deletes.
 *
 * <p>The writer thread activates and writes segments; the housekeeper thread prepares spares and
 * deletes segments. They share only the segment list, to which the writer appends and from whose
 * front the housekeeper removes.
 */
final class SegmentStore implements AutoCloseable {
  static final String SPARE = "spare";
  static final String SPARE_UNFINISHED = "spare.tmp";

  /**
   * The size of the chunks in which a spare is written and fsynced. Appends queue behind each
   * chunk's fsync: a busy log stalls for about half of the preallocation time with 1 MiB chunks,
   * and for a tenth with this size. Smaller chunks make preallocation slower.
   */
  private static final int PIECE_BYTES = 256 << 10;

  private final Disk disk;
  private final WalConfig config;
  private final AtomicReference<List<Segment>> segments = new AtomicReference<>(List.of());

  /** The segment being filled, and its file. Used only by the writer. */
  private @Nullable Segment current;

  private @Nullable DiskFile active;

  SegmentStore(Disk disk, WalConfig config) {
    this.disk = disk;
    this.config = config;
  }

  List<Segment> segments() {
    return segments.get();
  }

  /**
   * Adopts the segments that a scan found, and opens the last one for writing if it is appendable.
   */
  void adopt(List<Segment> found, boolean appendable) throws IOException {
    segments.set(List.copyOf(found));
    if (appendable) {
      current = found.getLast();
      active = disk.open(found.getLast().name());
    }
  }

  /** Returns whether a spare of the right size exists, and deletes any unusable one. */
  boolean adoptSpare() throws IOException {
    List<String> names = disk.list();
    if (names.contains(SPARE_UNFINISHED)) {
      disk.delete(SPARE_UNFINISHED);
    }
    if (!names.contains(SPARE)) {
      return false;
    }
    try (DiskFile file = disk.openForReading(SPARE)) {
      if (file.size() == config.segmentBytes()) {
        return true; // If it already has a header, activation overwrites it.
      }
    }
    disk.delete(SPARE);
    return false;
  }

  /**
   * Preallocates a spare.
   *
   * @param abandoned polled between chunks; true cancels the preallocation
   * @return false if it was cancelled
   * @throws WalFullException if less than {@link WalConfig#freeBytesMin} would remain free
   */
  boolean prepareSpare(BooleanSupplier abandoned) throws IOException {
    if (disk.list().contains(SPARE_UNFINISHED)) {
      disk.delete(SPARE_UNFINISHED); // Left by a failed attempt that could not clean up.
    }
    long usable = disk.usableBytes();
    if (usable - config.segmentBytes() < config.freeBytesMin()) {
      throw new WalFullException(
          disk.describe(),
          "%d bytes free, but a segment needs %d and freeBytesMin keeps %d"
              .formatted(usable, config.segmentBytes(), config.freeBytesMin()),
          null);
    }
    try {
      if (!fillUnfinished(abandoned)) {
        disk.delete(SPARE_UNFINISHED);
        return false;
      }
      disk.rename(SPARE_UNFINISHED, SPARE);
      return true;
    } catch (IOException | RuntimeException | Error e) {
      discardUnfinished(e);
      throw e;
    }
  }

  /** Returns whether the file is complete; false when abandoned. */
  private boolean fillUnfinished(BooleanSupplier abandoned) throws IOException {
    try (DiskFile file = disk.create(SPARE_UNFINISHED)) {
      ByteBuffer zeros = ByteBuffer.allocateDirect(Math.min(PIECE_BYTES, config.segmentBytes()));
      for (long at = 0; at < config.segmentBytes(); at += zeros.capacity()) {
        if (abandoned.getAsBoolean()) {
          return false;
        }
        int length = (int) Math.min(zeros.capacity(), config.segmentBytes() - at);
        file.write(zeros.clear().limit(length), at);
        file.force();
      }
      return true;
    }
  }

  private void discardUnfinished(Throwable why) {
    try {
      disk.delete(SPARE_UNFINISHED);
    } catch (IOException | RuntimeException e) {
      why.addSuppressed(e);
    }
  }

  /** Makes the spare the active segment. What was written before must be durable. */
  void activate(Segment segment) throws IOException {
    if (active != null) {
      active.close();
      active = null;
    }
    DiskFile file = disk.open(SPARE);
    try {
      file.write(SegmentHeader.encode(segment), 0);
      file.force();
      disk.rename(SPARE, segment.name());
      disk.syncDirectory();
    } catch (IOException | RuntimeException | Error e) {
      file.close();
      throw e;
    }
    active = file;
    current = segment;
    segments.updateAndGet(held -> Stream.concat(held.stream(), Stream.of(segment)).toList());
  }

  /** Writes into the active segment. */
  void write(ByteBuffer bytes, long position) throws IOException {
    requireNonNull(active).write(bytes, requireNonNull(current).offsetOf(position));
  }

  /** Fsyncs the active segment. */
  void force() throws IOException {
    requireNonNull(active).force();
  }

  /**
   * Deletes the segments that end at or before {@code position}, oldest first. Each deletion is
   * made durable before the next, because a crash could otherwise leave a gap between segments,
   * which recovery would report as corruption.
   *
   * @return whether any segment was deleted
   */
  boolean deleteBefore(long position) throws IOException {
    boolean any = false;
    for (List<Segment> held = segments();
        held.size() > 1 && held.get(1).first() <= position;
        held = segments()) {
      Segment oldest = held.getFirst();
      disk.delete(oldest.name());
      disk.syncDirectory();
      segments.updateAndGet(all -> all.stream().skip(1).toList());
      any = true;
    }
    return any;
  }

  @Override
  public void close() throws IOException {
    if (active != null) {
      active.close();
      active = null;
    }
  }
}
