package io.quorate.raftsim.soak;

import io.quorate.core.internal.Require;
import java.time.Duration;
import java.util.List;

/**
 * One or more faults that are injected together, and their duration.
 *
 * @param kinds one or more; each affects different nodes
 * @param lasts the time until the faults are ended
 */
public record Fault(List<Kind> kinds, Duration lasts) {

  /** The kinds of faults. */
  public enum Kind {
    /** No fault. */
    CALM,
    /** Any node is killed, as by {@code kill -9}, and started again. */
    KILL_ONE,
    /** The leader is killed and started again. */
    KILL_LEADER,
    /** Two nodes are killed and started again. */
    KILL_TWO,
    /** All nodes are killed and started again. */
    KILL_ALL,
    /** Any node is paused, as by {@code kill -STOP}, and resumed. */
    PAUSE_ONE,
    /** The leader is paused and resumed. */
    PAUSE_LEADER,
    /** Connections to and from the leader break and are refused. */
    ISOLATE_LEADER,
    /** Nothing that the leader sends or that is sent to it is delivered, without any error. */
    STALL_LEADER,
    /** The leader receives messages, but the others do not receive the leader's. */
    MUTE_LEADER,
    /** The others receive the leader's messages, but it does not receive theirs. */
    DEAFEN_LEADER,
    /** Messages from one node to one other are lost. */
    ONE_WAY,
    /** Each node reaches only its neighbours in a ring, and one link of the ring is cut. */
    RING,
    /** All links are delayed. Not available with network namespaces. */
    LATE,
    /** Each fsync of any node's log takes 200 ms to 2 s. */
    SLOW_DISK,
    /** Each fsync of the leader's log takes 200 ms to 2 s. */
    SLOW_LEADER_DISK,
    /** Any node is killed, the end of its log is removed, and it is started again. */
    LOSE_END,
    /** Any node is killed, a bit of its log is flipped, and it is started again. */
    FLIP_BIT,
    /**
     * A new node with an empty directory joins; if there are many nodes, it replaces another one.
     */
    JOIN,
    /**
     * A member is removed for good, with its directory; if there are few nodes, another one joins
     * first.
     */
    REMOVE;

    /** Returns whether this fault blocks links between nodes. */
    boolean affectsLinks() {
      return switch (this) {
        case ISOLATE_LEADER, STALL_LEADER, MUTE_LEADER, DEAFEN_LEADER, ONE_WAY, RING -> true;
        default -> false;
      };
    }

    /** Returns whether this fault corrupts durable data. */
    boolean corruptsLog() {
      return this == LOSE_END || this == FLIP_BIT;
    }

    /** Returns whether this fault changes the membership. */
    boolean changesMembership() {
      return this == JOIN || this == REMOVE;
    }
  }

  public Fault {
    kinds = List.copyOf(kinds);
    if (kinds.isEmpty()) {
      throw new IllegalArgumentException("kinds: [] (expected: at least one)");
    }
    if (kinds.stream().filter(Kind::corruptsLog).count() > 1) {
      throw new IllegalArgumentException(
          "kinds: %s (expected: at most one corrupt log, so that a majority is intact)"
              .formatted(kinds));
    }
    Require.notNegative("lasts", lasts);
  }

  /** Creates a fault of a single kind. */
  public static Fault of(Kind kind, Duration lasts) {
    return new Fault(List.of(kind), lasts);
  }
}
