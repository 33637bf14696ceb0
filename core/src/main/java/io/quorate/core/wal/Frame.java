package io.quorate.core.wal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of a record on disk. Its layout is in {@code docs/formats.md}.
 *
 * <p>In a valid header, {@code start} equals the header's own position, {@code end > start}, both
 * are multiples of {@link #ALIGN}, and {@code 0 <= sinceDurable <= start}.
 *
 * @param start the record's position
 * @param payloadBytes the length of the payload
 * @param word0 the first application-defined header word
 * @param word1 the second application-defined header word
 * @param payloadCrc the CRC32C of the payload
 * @param sinceDurable the distance from the durable position to {@code start} when the record was
 *     written; each record thus proves that everything before its batch was durable
 * @param stream the application-defined stream
 * @param type the application-defined type
 * @param flags a combination of {@link #FORCED}, {@link #CONTINUES}, {@link #CONTINUED} and {@link
 *     #SEAL}
 * @param zeroSectors the number of whole 512-byte sectors within the payload that contain only
 *     zeros; finding more on disk indicates a torn write
 */
record Frame(
    long start,
    int payloadBytes,
    long word0,
    long word1,
    int payloadCrc,
    int sinceDurable,
    int stream,
    int type,
    int flags,
    int zeroSectors) {

  static final int HEADER_BYTES = 48;
  static final int ALIGN = 8;
  static final int SECTOR_BYTES = 512;

  /**
   * The non-zero last byte of every header and padded payload, which shows that the end was
   * written.
   */
  static final int MARK = 0xA7;

  static final int FORCED = 1;

  /** The next record belongs to the same append. */
  static final int CONTINUES = 2;

  /** The previous record belongs to the same append. */
  static final int CONTINUED = 4;

  /** An empty frame whose only purpose is to prove that the preceding batches were durable. */
  static final int SEAL = 8;

  private static final int CRC_START = 4;

  /** Returns the size on disk of a record with a payload of this length. */
  static int bytes(int payloadBytes) {
    int padded = payloadBytes == 0 ? 0 : payloadBytes + ALIGN & -ALIGN;
    return HEADER_BYTES + padded;
  }

  long end() {
    return start + bytes(payloadBytes);
  }

  /** Returns the position up to which the log was durable when this frame was written. */
  long provenPosition() {
    return start - sinceDurable;
  }

  boolean has(int flag) {
    return (flags & flag) != 0;
  }

  /** Writes the header at {@code at}; position and limit of {@code target} are left as found. */
  void encode(ByteBuffer target, int at, long salt, CRC32C crc) {
    target.putInt(at + 4, payloadBytes).putLong(at + 8, start);
    target.putLong(at + 16, word0).putLong(at + 24, word1);
    target.putInt(at + 32, payloadCrc).putInt(at + 36, sinceDurable);
    target.putShort(at + 40, (short) stream).put(at + 42, (byte) type).put(at + 43, (byte) flags);
    target.putInt(at + 44, zeroSectors << 8 | MARK);
    target.putInt(at, headerCrc(target, at, salt, crc));
  }

  /**
   * Reads the header at offset {@code at}.
   *
   * @param start the log position that corresponds to {@code at}
   * @return null if the bytes are not a valid header for that position and salt
   */
  static @Nullable Frame decode(ByteBuffer source, int at, long start, long salt, CRC32C crc) {
    if (source.getLong(at + 8) != start || source.getInt(at) != headerCrc(source, at, salt, crc)) {
      return null;
    }
    Frame frame =
        new Frame(
            start,
            source.getInt(at + 4),
            source.getLong(at + 16),
            source.getLong(at + 24),
            source.getInt(at + 32),
            source.getInt(at + 36),
            source.getShort(at + 40) & 0xFFFF,
            source.get(at + 42) & 0xFF,
            source.get(at + 43) & 0xFF,
            source.getInt(at + 44) >>> 8);
    return frame.payloadBytes >= 0 ? frame : null;
  }

  private static int headerCrc(ByteBuffer buffer, int at, long salt, CRC32C crc) {
    crc.reset();
    for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      crc.update((int) (salt >>> shift));
    }
    return update(crc, buffer, at + CRC_START, at + HEADER_BYTES);
  }

  static int payloadCrc(ByteBuffer buffer, int at, int length, CRC32C crc) {
    crc.reset();
    return update(crc, buffer, at, at + length);
  }

  /** Adds a range to the checksum without allocating a slice, and returns the checksum. */
  private static int update(CRC32C crc, ByteBuffer buffer, int from, int to) {
    int position = buffer.position();
    int limit = buffer.limit();
    crc.update(buffer.limit(to).position(from));
    buffer.limit(limit).position(position);
    return (int) crc.getValue();
  }

  /** Writes the padding and end marker for a payload that starts at offset {@code at}. */
  static void pad(ByteBuffer target, int at, int payloadBytes) {
    int end = at - HEADER_BYTES + bytes(payloadBytes);
    for (int i = at + payloadBytes; i < end - 1; i++) {
      target.put(i, (byte) 0);
    }
    if (payloadBytes > 0) {
      target.put(end - 1, (byte) MARK);
    }
  }

  /**
   * Counts the whole file sectors within a range of {@code bytes} that contain only zeros.
   *
   * @param offset the file offset that corresponds to {@code at}
   */
  static int zeroSectors(ByteBuffer bytes, int at, int length, long offset) {
    int count = 0;
    int sector = at + (int) (-offset & SECTOR_BYTES - 1);
    for (; sector + SECTOR_BYTES <= at + length; sector += SECTOR_BYTES) {
      count += isZero(bytes, sector, sector + SECTOR_BYTES) ? 1 : 0;
    }
    return count;
  }

  static boolean isZero(ByteBuffer bytes, int from, int to) {
    int i = from;
    for (; i + Long.BYTES <= to; i += Long.BYTES) {
      if (bytes.getLong(i) != 0) {
        return false;
      }
    }
    for (; i < to; i++) {
      if (bytes.get(i) != 0) {
        return false;
      }
    }
    return true;
  }
}
