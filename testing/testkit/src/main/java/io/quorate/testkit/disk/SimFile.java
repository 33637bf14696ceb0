package io.quorate.testkit.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A simulated file's bytes in the page cache and on the disk.
 *
 * <p>For each sector, this class tracks the durable content, all versions written since, and
 * whether the next fsync will write the sector. Any of those versions may survive a power loss,
 * because caches may be flushed at any time.
 */
final class SimFile {
  static final int SECTOR_BYTES = 512;

  /** The versions of a sector since it was last durable, and whether the next fsync writes it. */
  private static final class DirtySector {
    final List<byte[]> versions = new ArrayList<>();
    boolean awaitsFsync;
  }

  /** The bytes in the page cache, followed by zeros from {@link #size} on. */
  private byte[] cached = new byte[0];

  private int size;
  private byte[] durable = new byte[0];
  private final TreeMap<Integer, DirtySector> dirty = new TreeMap<>();

  int size() {
    return size;
  }

  byte[] contents() {
    return Arrays.copyOf(cached, size);
  }

  int read(ByteBuffer target, long offset) {
    int length = Math.clamp(size - offset, 0, target.remaining());
    if (length > 0) {
      target.put(cached, (int) offset, length);
    }
    return length;
  }

  void write(ByteBuffer source, long offset, int length) {
    if (length == 0) {
      return;
    }
    int start = (int) offset;
    if (start + length > cached.length) {
      cached = Arrays.copyOf(cached, Math.max(start + length, 2 * size));
    }
    size = Math.max(size, start + length);
    source.get(cached, start, length);
    int last = (start + length - 1) / SECTOR_BYTES;
    for (int sector = start / SECTOR_BYTES; sector <= last; sector++) {
      DirtySector state = dirty.computeIfAbsent(sector, any -> new DirtySector());
      state.versions.add(sector(cached, sector));
      state.awaitsFsync = true;
    }
  }

  /** The sectors written since the last fsync become durable as they are now. */
  void force() {
    if (durable.length != size) {
      durable = Arrays.copyOf(durable, size);
    }
    dirty.forEach((sector, state) -> {
      if (state.awaitsFsync) {
        int from = sector * SECTOR_BYTES;
        System.arraycopy(cached, from, durable, from, Math.min(SECTOR_BYTES, size - from));
      }
    });
    dirty.values().removeIf(state -> state.awaitsFsync);
  }

  /**
   * Simulates a failed fsync on Linux, which marks dirty sectors clean without making them durable.
   */
  void failForce() {
    dirty.values().forEach(state -> state.awaitsFsync = false);
  }

  /** The file as a power loss may leave it. */
  SimFile survivor(Choices choices) {
    SimFile survivor = new SimFile();
    survivor.size = size != durable.length && choices.pick(2) == 0 ? durable.length : size;
    byte[] bytes = Arrays.copyOf(durable, survivor.size);
    dirty.forEach((sector, state) -> {
      List<byte[]> options = distinct(sector(durable, sector), state.versions);
      byte[] chosen = options.get(options.size() == 1 ? 0 : choices.pick(options.size()));
      put(bytes, sector, chosen);
    });
    survivor.cached = bytes;
    survivor.durable = bytes.clone();
    return survivor;
  }

  /** Returns an independent copy, with the same dirty sectors. */
  SimFile copy() {
    SimFile copy = new SimFile();
    copy.cached = contents();
    copy.size = size;
    copy.durable = durable.clone();
    dirty.forEach((sector, state) -> {
      DirtySector same = new DirtySector();
      same.versions.addAll(state.versions);
      same.awaitsFsync = state.awaitsFsync;
      copy.dirty.put(sector, same);
    });
    return copy;
  }

  void flip(long offset, int bit) {
    cached[Objects.checkIndex((int) offset, size)] ^= (byte) (1 << bit);
    if (offset < durable.length) {
      durable[(int) offset] ^= (byte) (1 << bit);
    }
  }

  private static List<byte[]> distinct(byte[] first, List<byte[]> rest) {
    List<byte[]> distinct = new ArrayList<>(List.of(first));
    for (byte[] version : rest) {
      if (!Arrays.equals(version, distinct.getLast())) {
        distinct.add(version);
      }
    }
    return distinct;
  }

  /** Returns a sector's bytes, padded with zeros beyond the end of the file. */
  private static byte[] sector(byte[] bytes, int sector) {
    int from = Math.min(bytes.length, sector * SECTOR_BYTES);
    return Arrays.copyOfRange(bytes, from, from + SECTOR_BYTES);
  }

  private static void put(byte[] bytes, int sector, byte[] content) {
    int from = Math.min(bytes.length, sector * SECTOR_BYTES);
    System.arraycopy(content, 0, bytes, from, Math.min(SECTOR_BYTES, bytes.length - from));
  }
}
