package io.quorate.etcd.internal.store;

import java.util.Arrays;

/**
 * An append-only list of versions in write order, from which watchers read the history.
 *
 * <p>Appending returns a new log that shares its arrays with the old one. The new element lies
 * beyond the old log's end, so readers of the old log see no change. Only the latest log may be
 * appended to; otherwise elements of a newer log would be overwritten.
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
    int droppedChunks = (from + count) / CHUNK;
    return new ChangeLog(
        Arrays.copyOfRange(chunks, droppedChunks, chunks.length),
        from + count - droppedChunks * CHUNK,
        to - droppedChunks * CHUNK);
  }

  /**
   * Returns the index of the first version at or after a revision, or the size if there is none.
   */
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
