package io.quorate.raft.quorum;

import static java.util.stream.Collectors.joining;

import java.util.Arrays;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of node ids, in ascending order. An id is any {@code long} except 0, which
 * stands for no node.
 *
 * <p>Groups are small, so the set is a sorted array, which is faster than a hash table and has a
 * deterministic iteration order.
 */
public final class NodeIds {
  private static final NodeIds NONE = new NodeIds(new long[0]);

  private final long[] sorted;

  private NodeIds(long[] sorted) {
    this.sorted = sorted;
  }

  /** The empty set. */
  public static NodeIds none() {
    return NONE;
  }

  /**
   * The set of {@code ids}, in any order; duplicates are ignored.
   *
   * @throws IllegalArgumentException if an id is 0
   */
  public static NodeIds of(long... ids) {
    long[] distinct = Arrays.stream(ids).sorted().distinct().toArray();
    for (long id : distinct) {
      requireNode(id);
    }
    return distinct.length == 0 ? NONE : new NodeIds(distinct);
  }

  /** Checks that {@code id} is a valid node id, and returns it. */
  public static long requireNode(long id) {
    if (id == 0) {
      throw new IllegalArgumentException("node: 0 (expected: a non-zero node id)");
    }
    return id;
  }

  /** The number of ids. */
  public int size() {
    return sorted.length;
  }

  /** Whether the set is empty. */
  public boolean isEmpty() {
    return sorted.length == 0;
  }

  /** The id at {@code position}, 0 to {@code size() - 1}, in ascending order. */
  public long at(int position) {
    return sorted[position];
  }

  /** Whether {@code id} is in the set. */
  public boolean contains(long id) {
    for (long each : sorted) {
      if (each == id) {
        return true;
      }
    }
    return false;
  }

  /** This set with {@code id} added. */
  public NodeIds with(long id) {
    if (contains(id)) {
      return this;
    }
    long[] more = Arrays.copyOf(sorted, sorted.length + 1);
    more[sorted.length] = requireNode(id);
    Arrays.sort(more);
    return new NodeIds(more);
  }

  /** This set without {@code id}. */
  public NodeIds without(long id) {
    return contains(id) ? filter(each -> each != id) : this;
  }

  /** The union of both sets. */
  public NodeIds union(NodeIds other) {
    NodeIds all = this;
    for (long id : other.sorted) {
      all = all.with(id);
    }
    return all;
  }

  /** The ids of this set that match {@code wanted}. */
  public NodeIds filter(LongPredicate wanted) {
    long[] kept = Arrays.stream(sorted).filter(wanted).toArray();
    return kept.length == 0 ? NONE : new NodeIds(kept);
  }

  /** Returns the ids in a new array, in ascending order. */
  public long[] toArray() {
    return sorted.clone();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeIds ids && Arrays.equals(sorted, ids.sorted);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(sorted);
  }

  /** Returns text in the form {@code (1 2 3)}. */
  @Override
  public String toString() {
    return Arrays.stream(sorted).mapToObj(Long::toUnsignedString).collect(joining(" ", "(", ")"));
  }
}
