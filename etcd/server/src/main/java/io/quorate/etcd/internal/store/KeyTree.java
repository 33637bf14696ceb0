package io.quorate.etcd.internal.store;

import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map from keys to their newest versions. A change copies the path to the key,
 * about 20 nodes for a million keys, and shares the rest.
 *
 * <p>Balanced by weight: neither side of a node has more than {@value #DELTA} times the weight of
 * the other. The constants are those of Hirai and Yamamoto, "Balancing weight-balanced trees",
 * 2011.
 */
final class KeyTree {
  private static final int DELTA = 3;
  private static final int RATIO = 2;

  /** A node with the newest version of one key, and the subtrees of smaller and larger keys. */
  static final class Node {
    final Version newest;
    final @Nullable Node left;
    final @Nullable Node right;
    final int size;

    /** The number of keys in this subtree, excluding tombstones. */
    final int live;

    Node(Version newest, @Nullable Node left, @Nullable Node right) {
      this.newest = newest;
      this.left = left;
      this.right = right;
      size = 1 + size(left) + size(right);
      live = (newest.isLive() ? 1 : 0) + live(left) + live(right);
    }
  }

  private KeyTree() {}

  static int size(@Nullable Node tree) {
    return tree == null ? 0 : tree.size;
  }

  static int live(@Nullable Node tree) {
    return tree == null ? 0 : tree.live;
  }

  static @Nullable Version get(@Nullable Node tree, byte[] key) {
    Node at = tree;
    while (at != null) {
      int order = Arrays.compareUnsigned(key, at.newest.key());
      if (order == 0) {
        return at.newest;
      }
      at = order < 0 ? at.left : at.right;
    }
    return null;
  }

  static Node put(@Nullable Node tree, Version newest) {
    if (tree == null) {
      return new Node(newest, null, null);
    }
    int order = Arrays.compareUnsigned(newest.key(), tree.newest.key());
    if (order == 0) {
      return new Node(newest, tree.left, tree.right);
    }
    return order < 0
        ? balanced(tree.newest, put(tree.left, newest), tree.right)
        : balanced(tree.newest, tree.left, put(tree.right, newest));
  }

  /** Removes a key, which must be there. */
  static @Nullable Node remove(@Nullable Node tree, byte[] key) {
    if (tree == null) {
      throw new IllegalStateException("a key to remove is missing");
    }
    int order = Arrays.compareUnsigned(key, tree.newest.key());
    if (order < 0) {
      return balanced(tree.newest, remove(tree.left, key), tree.right);
    }
    if (order > 0) {
      return balanced(tree.newest, tree.left, remove(tree.right, key));
    }
    if (tree.left == null) {
      return tree.right;
    }
    if (tree.right == null) {
      return tree.left;
    }
    Version next = first(tree.right);
    return balanced(next, tree.left, remove(tree.right, next.key()));
  }

  private static Version first(Node tree) {
    Node at = tree;
    while (at.left != null) {
      at = at.left;
    }
    return at.newest;
  }

  private static Node balanced(Version newest, @Nullable Node left, @Nullable Node right) {
    if (right != null && isTooHeavy(right, left)) {
      Node inner = right.left;
      if (inner != null && weight(inner) >= RATIO * weight(right.right)) {
        return new Node(
            inner.newest,
            new Node(newest, left, inner.left),
            new Node(right.newest, inner.right, right.right));
      }
      return new Node(right.newest, new Node(newest, left, inner), right.right);
    }
    if (left != null && isTooHeavy(left, right)) {
      Node inner = left.right;
      if (inner != null && weight(inner) >= RATIO * weight(left.left)) {
        return new Node(
            inner.newest,
            new Node(left.newest, left.left, inner.left),
            new Node(newest, inner.right, right));
      }
      return new Node(left.newest, left.left, new Node(newest, inner, right));
    }
    return new Node(newest, left, right);
  }

  private static boolean isTooHeavy(Node side, @Nullable Node other) {
    return weight(side) > DELTA * weight(other);
  }

  private static int weight(@Nullable Node tree) {
    return size(tree) + 1;
  }

  /**
   * Visits the newest version of each key in a range, in key order. Stops and returns false as soon
   * as the visitor does.
   *
   * @param needsDeleted if false, subtrees that contain only tombstones are skipped
   */
  static boolean visit(
      @Nullable Node tree, KeyRange range, boolean needsDeleted, Predicate<Version> visitor) {
    if (tree == null || (tree.live == 0 && !needsDeleted)) {
      return true;
    }
    byte[] key = tree.newest.key();
    boolean isAfterStart = Arrays.compareUnsigned(key, range.from()) >= 0;
    boolean isBeforeEnd = range.isBeforeEnd(key);
    return (!isAfterStart || visit(tree.left, range, needsDeleted, visitor))
        && (!isAfterStart || !isBeforeEnd || visitor.test(tree.newest))
        && (!isBeforeEnd || visit(tree.right, range, needsDeleted, visitor));
  }

  /** Returns the number of live keys less than {@code key}, or of all live keys if it is null. */
  static int liveBefore(@Nullable Node tree, byte @Nullable [] key) {
    if (key == null) {
      return live(tree);
    }
    int before = 0;
    Node at = tree;
    while (at != null) {
      if (Arrays.compareUnsigned(at.newest.key(), key) < 0) {
        before += live(at.left) + (at.newest.isLive() ? 1 : 0);
        at = at.right;
      } else {
        at = at.left;
      }
    }
    return before;
  }
}
