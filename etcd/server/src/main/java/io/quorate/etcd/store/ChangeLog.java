package io.quorate.etcd.store;

import java.util.Arrays;

/**
 * Versions in the order in which they were written. Immutable to its readers: an appended version
 * lies beyond the end of all earlier logs, with which the new one shares its arrays. So only the
 * latest log may be appended to.
 */
final class ChangeLog {
  private static final int CHUNK = 1024;

  static final ChangeLog EMPTY = new ChangeLog(new Version[0][], 0, 0);

  private final Version[][] chunks;
  private final int from;
  private final int to;

  private ChangeLog(Version[][] chunks, int from, int to) {
    this.chunks = chunks;
    this.from = from;
    this.to = to;
  }

  int size() {
    return to - from;
  }

  Version get(int at) {
    int position = from + at;
    return chunks[position / CHUNK][position % CHUNK];
  }

  ChangeLog append(Version next) {
    int chunk = to / CHUNK;
    Version[][] all = chunks;
    if (chunk == all.length) {
      all = Arrays.copyOf(all, chunk + 1);
      all[chunk] = new Version[CHUNK];
    }
    all[chunk][to % CHUNK] = next;
    return new ChangeLog(all, from, to + 1);
  }

  /** The log without its first {@code count} versions. */
  ChangeLog without(int count) {
    int gone = (from + count) / CHUNK;
    return new ChangeLog(
        Arrays.copyOfRange(chunks, gone, chunks.length),
        from + count - gone * CHUNK,
        to - gone * CHUNK);
  }

  /** Where the first version of a revision, or of the next one that has any, is. */
  int indexOf(long revision) {
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (get(middle).modified() < revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
