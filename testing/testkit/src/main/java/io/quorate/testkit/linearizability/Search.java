package io.quorate.testkit.linearizability;

import io.quorate.testkit.linearizability.Verdict.Limit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * A depth-first search for a linearization of one partition. Each instance is used once, by one
 * thread.
 *
 * <p>This is Wing and Gong's algorithm with Lowe's memoization of configurations, each of which is
 * a set of placed operations and the resulting state. Operations are called known or unknown
 * according to their outcome. Four pruning rules limit the state explosion:
 *
 * <ol>
 *   <li>A read that the current state accepts is placed immediately, without trying alternatives.
 *       It changes no state, so any linearization that places it later stays valid if it is moved
 *       here.
 *   <li>Unknown operations are tried last, and identical ones in invocation order. A linearization
 *       that uses the later one first, or alone, stays valid if the two are swapped.
 *   <li>An unknown operation is placed only if it changes the state and the next operation may
 *       depend on it. Otherwise it can be omitted.
 *   <li>A configuration is skipped if a visited one dominates it, by having the same known
 *       operations and state and a subset of its unknown operations.
 * </ol>
 *
 * <p>The pruning never causes a false violation. Suppose that the search fails although a
 * linearization exists. Among the visited configurations that can be completed, which include the
 * initial one, take one with the shortest completion. By rules 1 to 3, the completion can be chosen
 * to start with an operation that the search tried, either there or, if it does not depend on a
 * preceding unknown operation, at the parent configuration, whose completion is no longer. The
 * resulting configuration was visited, or by rule 4 is dominated by a visited one. Either has a
 * shorter completion, which is a contradiction.
 */
final class Search<S> {
  /** How many of the longest orders are kept. */
  private static final int LONGEST_MAX = 3;

  private final Model<S> model;
  private final Timeline timeline;
  private final int configurationsMax;
  private final long stepsMax;
  private final Placement<S> placement;
  private final Configurations visited = new Configurations();
  private final Deque<Node> nodes = new ArrayDeque<>();
  private final List<Prefix> longest = new ArrayList<>();
  private int longestKnown = -1;
  private long evaluations;

  /** A configuration on the current search path. */
  private static final class Node {
    /** How many operations are placed. */
    final int depth;

    /** Operations invoked after this time cannot be placed next. */
    final long deadline;

    /** The unknown operation on which the next one must depend; -1 if on none. */
    final int restrictedBy;

    /** The index of the next candidate, counting known operations first and then unknown ones. */
    int cursor;

    Node(int depth, long deadline, int restrictedBy, int cursor) {
      this.depth = depth;
      this.deadline = deadline;
      this.restrictedBy = restrictedBy;
      this.cursor = cursor;
    }
  }

  /** The result of a search. */
  sealed interface Found {
    /** An order of all known operations. */
    record Order(List<Operation> operations) implements Found {}

    /** No linearization exists. */
    record NoOrder(List<Prefix> longest) implements Found {}

    /** The search reached a limit before it could decide. */
    record LimitReached(Limit limit, List<Prefix> longest) implements Found {}
  }

  Search(Model<S> model, Timeline timeline, int configurationsMax, long stepsMax) {
    this.model = model;
    this.timeline = timeline;
    this.configurationsMax = configurationsMax;
    this.stepsMax = stepsMax;
    this.placement = new Placement<>(timeline, model.initial());
  }

  /** The work done so far. */
  long steps() {
    return evaluations + visited.comparisons();
  }

  Found run() {
    placeReads();
    enter();
    while (!placement.isComplete()) {
      if (steps() > stepsMax) {
        return new Found.LimitReached(Limit.STEPS, longest);
      }
      if (visited.size() > configurationsMax) {
        return new Found.LimitReached(Limit.CONFIGURATIONS, longest);
      }
      Node node = nodes.peek();
      if (node == null) {
        return new Found.NoOrder(longest);
      }
      if (!placeNext(node)) {
        recordDeadEnd(node);
        nodes.pop();
        placement.undoTo(nodes.isEmpty() ? 0 : nodes.element().depth);
      } else {
        placeReads();
        if (!placement.isComplete() && !enter()) {
          placement.undoTo(node.depth);
        }
      }
    }
    return new Found.Order(placement.operations());
  }

  /**
   * Places all eligible reads that the state accepts, including those that become eligible as a
   * result.
   */
  private void placeReads() {
    boolean placed = true;
    while (placed) {
      placed = false;
      long deadline = placement.deadline();
      int i = placement.base();
      while (i < timeline.known.length && timeline.knownStart[i] <= deadline) {
        if (timeline.isReadOnly[i]) {
          Optional<S> next = step(timeline.known[i]);
          if (next.isPresent()) {
            placement.placeKnown(i, next.get());
            placed = true;
          }
        }
        i = placement.nextKnown(i + 1);
      }
    }
  }

  /** Pushes the current configuration on the search path, or returns false if it is pruned. */
  private boolean enter() {
    Node node =
        new Node(
            placement.depth(), placement.deadline(), placement.lastUnknown(), placement.base());
    if (node.restrictedBy >= 0) {
      if (!placeNext(node)) {
        return false;
      }
      placement.undoTo(node.depth);
      node.cursor--;
    }
    if (!visited.add(placement.key(), placement.used())) {
      return false;
    }
    nodes.push(node);
    return true;
  }

  /** Places the node's next candidate operation, or returns false if none is left. */
  private boolean placeNext(Node node) {
    int known = timeline.known.length;
    while (node.cursor < known) {
      int i = placement.nextKnown(node.cursor);
      if (i == known || timeline.knownStart[i] > node.deadline) {
        node.cursor = known;
      } else {
        node.cursor = i + 1;
        // Acceptable reads were already placed by placeReads.
        if (!timeline.isReadOnly[i] && isAllowed(node, timeline.known[i])) {
          Optional<S> next = step(timeline.known[i]);
          if (next.isPresent()) {
            placement.placeKnown(i, next.get());
            return true;
          }
        }
      }
    }
    while (node.cursor < known + timeline.unknown.length) {
      int q = node.cursor - known;
      node.cursor++;
      if (timeline.unknownStart[q] > node.deadline) {
        node.cursor = known + timeline.unknown.length;
      } else if (isWorthTrying(q) && isAllowed(node, timeline.unknown[q])) {
        Optional<S> next = step(timeline.unknown[q]);
        if (next.isPresent() && !next.get().equals(placement.state())) {
          placement.placeUnknown(q, next.get());
          return true;
        }
      }
    }
    return false;
  }

  private boolean isAllowed(Node node, Operation next) {
    return node.restrictedBy < 0 || model.mayDependOn(next, timeline.unknown[node.restrictedBy]);
  }

  private boolean isWorthTrying(int unknown) {
    int previousIdentical = timeline.previousIdentical[unknown];
    return !placement.isUsed(unknown)
        && placement.base() <= timeline.neededUntil[unknown]
        && (previousIdentical < 0 || placement.isUsed(previousIdentical));
  }

  private Optional<S> step(Operation operation) {
    evaluations++;
    return model.step(placement.state(), operation);
  }

  /** Records this dead end for the violation report, if it is among the longest. */
  private void recordDeadEnd(Node node) {
    placement.undoTo(node.depth);
    int known = placement.knownPlaced();
    if (known < longestKnown || (known == longestKnown && longest.size() == LONGEST_MAX)) {
      return;
    }
    List<Operation> refused = new ArrayList<>();
    int i = placement.base();
    while (i < timeline.known.length && timeline.knownStart[i] <= node.deadline) {
      if (model.step(placement.state(), timeline.known[i]).isEmpty()) {
        refused.add(timeline.known[i]);
      }
      i = placement.nextKnown(i + 1);
    }
    if (known > longestKnown) {
      longest.clear();
      longestKnown = known;
    }
    longest.add(new Prefix(placement.operations(), placement.state().toString(), refused));
  }
}
