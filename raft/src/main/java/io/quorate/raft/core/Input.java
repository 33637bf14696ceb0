package io.quorate.raft.core;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.quorum.NodeIds;
import java.util.List;

/** The inputs of {@link RaftCore#step}: messages, requests, completed writes and time. */
public sealed interface Input {

  /**
   * Time has passed: runs the timers that are due. Must be given several times per heartbeat
   * interval.
   */
  record Tick() implements Input {}

  /**
   * Ends a turn: the entries and reads of all inputs since the last one are sent as one batch to
   * each follower that has room. Must follow each group of inputs that were queued together; giving
   * it more often only costs messages.
   */
  record EndOfTurn() implements Input {}

  /**
   * Commands to be replicated.
   *
   * @param commands appended as one batch, or refused with {@link Effects#refused}
   */
  record Propose(Payload.Commands commands) implements Input {
    public Propose {
      requireNonNull(commands, "commands");
    }
  }

  /**
   * A message from another node. It may come late, twice, out of order, or from a node that is not
   * a member.
   *
   * @param from the sender, as identified by the transport
   */
  record Receive(long from, Message message) implements Input {
    public Receive {
      NodeIds.requireNode(from);
      requireNonNull(message, "message");
    }
  }

  /**
   * Every write up to this number, inclusive, is durable.
   *
   * @param write as counted by {@link Effects}
   */
  record Persisted(long write) implements Input {}

  /**
   * A write failed, so the content of the disk is unknown. The node stops taking part until it is
   * restarted.
   */
  record StorageFailed() implements Input {}

  /**
   * A linearizable read: sees every entry that is committed by now.
   *
   * @param read the caller's number for it; answered once, by {@link Effects#readReady} or {@link
   *     Effects#readRefused}
   */
  record Read(long read) implements Input {
    /** No read, and never answered: asks all other members for a read index, as request 0. */
    public static final Read PROBE = new Read(Long.MIN_VALUE);
  }

  /**
   * Transfers leadership to another voter.
   *
   * @param to the next leader; 0 for the voter with the most complete log
   */
  record Transfer(long to) implements Input {}

  /**
   * Changes the membership. Answered by the configuration's {@link Effects#append}, or by {@link
   * Effects#refused}.
   *
   * @param changes take effect together
   */
  record ChangeMembership(List<MembershipChange> changes) implements Input {
    public ChangeMembership {
      changes = List.copyOf(changes);
    }
  }

  /**
   * A snapshot of the state machine is durable.
   *
   * @param mark the last entry that it covers, which was applied
   */
  record SnapshotTaken(SnapshotMark mark) implements Input {
    public SnapshotTaken {
      requireNonNull(mark, "mark");
    }
  }

  /**
   * The transfer of a snapshot, requested by {@link Effects#sendSnapshot}, has ended.
   *
   * @param to the follower
   * @param delivered whether all of it arrived
   */
  record SnapshotSent(long to, boolean delivered) implements Input {
    public SnapshotSent {
      NodeIds.requireNode(to);
    }
  }

  /**
   * Messages to a node may have been lost.
   *
   * @param node the node
   */
  record Unreachable(long node) implements Input {
    public Unreachable {
      NodeIds.requireNode(node);
    }
  }

  /** Start an election now, as if the time for it had come. */
  record Campaign() implements Input {}
}
