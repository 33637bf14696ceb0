package io.quorate.raft.replica;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.StartMessage;
import io.quorate.raft.core.Status;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.quorum.NodeIds;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Establishes a random identity for the group, like a cluster id, and rejects messages from nodes
 * with a different one. The consistency check (paper §5.3) compares only terms and indexes, which
 * two unrelated groups can share, so their logs could otherwise be mixed undetected. Each message
 * carries its sender's identity as a {@linkplain IdentityStamp stamp}. Confined to the event loop.
 *
 * <p>The first leader creates the identity, and followers take it from their leader. It becomes
 * final when an entry that was sent with it is committed: every later leader has that entry (§5.4),
 * so it has either this identity or none. A leader that has entries but no identity, as after an
 * upgrade, waits for the stamps of all members, and reuses a final identity that it finds among
 * them. Two nodes of one group therefore never have different final identities.
 *
 * <p>A node upgraded from an older release has entries but no identity. A group that has had such a
 * member is flagged {@link IdentityStamp#MIXED}, and only such a group accepts one.
 */
final class GroupIdentity {
  private static final Logger LOG = LoggerFactory.getLogger(GroupIdentity.class);

  private final ReplicaConfig config;
  private final RaftCore core;
  private final SnapshotVault vault;
  private final UnverifiedLog log;
  private final Lanes lanes;
  private final long candidate;
  private final LongConsumer onFinal;
  private final Set<Long> foreign = new HashSet<>();

  /** The nodes whose latest message as a leader was accepted. Read by the transport's threads. */
  private final Set<Long> snapshotSenders = ConcurrentHashMap.newKeySet();

  private volatile long stamp;
  private long stored;
  private long adoptedTerm;
  private boolean hasWarned;

  /** The stamp that is being written, if any. */
  private long storing = IdentityStamp.ABSENT;

  /** The term that this node last led, and the stamps of its followers in that term. */
  private long ledTerm;

  private final Map<Long, Long> followers = new HashMap<>();

  /** Whether every entry of that term was sent with the identity. */
  private boolean isStampedFromStart;

  GroupIdentity(
      ReplicaConfig config,
      RaftCore core,
      SnapshotVault vault,
      UnverifiedLog log,
      Lanes lanes,
      long random,
      LongConsumer onFinal) {
    this.config = config;
    this.core = core;
    this.vault = vault;
    this.log = log;
    this.lanes = lanes;
    this.onFinal = onFinal;
    candidate = IdentityStamp.create(random);
    stored = vault.identity() == IdentityStamp.ABSENT ? IdentityStamp.NONE : vault.identity();
    stamp = stored;
  }

  long stamp() {
    return stamp;
  }

  /** Returns the members whose latest message came from another group. */
  Set<Long> foreignPeers() {
    if (!foreign.isEmpty()) {
      NodeIds members = core.status().membership().members();
      return foreign.stream().filter(members::contains).collect(Collectors.toSet());
    }
    return Set.of();
  }

  /**
   * Returns whether a snapshot from the node may be stored. This needs its own check because a
   * snapshot is stored before its message reaches the core. Thread-safe.
   */
  boolean acceptsSnapshotFrom(long node) {
    return snapshotSenders.contains(node);
  }

  /** Returns whether the sender of any kind of message may belong to this group. */
  private boolean admits(long from, long theirs) {
    boolean isNewIdentity =
        !IdentityStamp.isFinal(stamp)
            && IdentityStamp.isFinal(theirs)
            && IdentityStamp.provisional(theirs) != IdentityStamp.provisional(stamp);
    if (isNewIdentity && log.awaits(from)) {
      return false;
    }
    if (!IdentityStamp.areForeign(stamp, theirs) && !(isNewIdentity && log.isDisputedBy(from))) {
      if (!foreign.isEmpty()) {
        foreign.remove(from);
      }
      return true;
    }
    snapshotSenders.remove(from);
    if (foreign.add(from)) {
      LOG.error(
          "raft.peer.foreign node={} group={} identity={} peer={} peerIdentity={}: the two have"
              + " unrelated histories. Decide which one to keep; on the nodes of the other, delete"
              + " the group's data and join with Membership.NONE",
          config.core().self(),
          config.group(),
          IdentityStamp.text(stamp),
          Long.toUnsignedString(from),
          IdentityStamp.text(theirs));
    }
    return false;
  }

  /** Returns whether a message of the start handshake may be passed to the core. */
  boolean admits(long from, long theirs, StartMessage message) {
    if (message instanceof StartMessage.StartKnown answer) {
      log.answered(from, answer.boot());
    }
    return admits(from, theirs);
  }

  /**
   * Returns whether a message may be passed to the core, and updates this node's identity from the
   * sender's stamp.
   */
  boolean admits(long from, long theirs, Message message) {
    if (!admits(from, theirs)) {
      return false;
    }
    boolean isFromLeader =
        message instanceof Message.Append || message instanceof Message.Heartbeat;
    boolean isHeartbeat =
        message instanceof Message.Heartbeat || message instanceof Message.HeartbeatAck;
    if (IdentityStamp.isPresent(stamp)
        && isHeartbeat
        && (theirs == IdentityStamp.ABSENT
            || (IdentityStamp.isMixed(theirs) && IdentityStamp.isPresent(theirs)))) {
      set(stamp | IdentityStamp.MIXED);
    }
    if (IdentityStamp.isFinal(stamp)) {
      // A member with an outdated provisional identity cannot win an election, but its replies
      // count.
      if (IdentityStamp.conflict(stamp, theirs)
          && (isFromLeader
              || message instanceof Message.PreVote
              || message instanceof Message.RequestVote)) {
        snapshotSenders.remove(from);
        return false;
      }
    } else if (isFromLeader && message.term() >= core.term()) {
      // A leader's first heartbeat can precede its identity, and be delivered after later ones.
      if (IdentityStamp.isPresent(theirs) || message.term() != adoptedTerm) {
        adoptedTerm = message.term();
        set(IdentityStamp.isPresent(theirs) ? theirs : IdentityStamp.NONE);
      }
    } else if (message instanceof Message.HeartbeatAck && message.term() == ledTerm) {
      followers.put(from, theirs);
    }
    // Reject entries until the new identity has replaced the old one on disk. Otherwise a crash
    // could leave this leader's entries stored under the old identity.
    if (isReplaced(stored) || isReplaced(storing)) {
      snapshotSenders.clear();
      return !(message instanceof Message.Append);
    }
    if (isFromLeader && !snapshotSenders.contains(from)) {
      snapshotSenders.add(from);
    }
    return true;
  }

  /** Lets a leader create the identity or make it final. Called after each step of the core. */
  void afterStep() {
    if (IdentityStamp.isFinal(stamp) || !core.isLeader()) {
      return;
    }
    if (ledTerm != core.term()) {
      ledTerm = core.term();
      followers.clear();
      // If the leader's log holds only its own no-op entry, nothing has ever been committed.
      if (!IdentityStamp.isPresent(stamp) && core.status().lastIndex() == 1) {
        set(candidate);
      }
      isStampedFromStart = IdentityStamp.isPresent(stamp);
    }
    if (isStampedFromStart && core.termAt(core.status().commitIndex()) == ledTerm) {
      set(IdentityStamp.finalized(stamp));
    }
  }

  /**
   * Gives an existing group an identity once all members support that, and repeats a failed write.
   */
  void tick() {
    store();
    if (IdentityStamp.isFinal(stamp) || !core.isLeader() || isStampedFromStart) {
      return;
    }
    Status status = core.status();
    List<Long> stamps =
        status.followers().stream()
            .map(each -> followers.getOrDefault(each.node(), IdentityStamp.ABSENT))
            .toList();
    if (stamps.contains(IdentityStamp.ABSENT) || core.termAt(status.commitIndex()) != ledTerm) {
      return;
    }
    if (!IdentityStamp.isPresent(stamp)) {
      set(
          stamps.stream()
              .filter(IdentityStamp::isFinal)
              .findFirst()
              .orElse(candidate | IdentityStamp.MIXED));
    } else if (stamps.stream()
        .allMatch(each -> IdentityStamp.provisional(each) == IdentityStamp.provisional(stamp))) {
      set(IdentityStamp.finalized(stamp));
    }
  }

  private void set(long identity) {
    long next = identity | (stamp & IdentityStamp.MIXED);
    if (next != stamp) {
      stamp = next;
      store();
      if (IdentityStamp.isFinal(next)) {
        onFinal.accept(next);
      }
    }
  }

  private void store() {
    if (storing != IdentityStamp.ABSENT || stored == stamp) {
      return;
    }
    long written = stamp;
    storing = written;
    lanes
        .slow()
        .execute(
            () -> {
              try {
                vault.saveIdentity(written);
                lanes
                    .loop()
                    .execute(
                        () -> {
                          stored = written;
                          storing = IdentityStamp.ABSENT;
                          store();
                        });
              } catch (IOException e) {
                lanes.loop().execute(() -> storeFailed(e));
              }
            });
  }

  /** Warns only once, because every tick repeats the write. */
  private void storeFailed(IOException cause) {
    storing = IdentityStamp.ABSENT;
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn("raft.identity.deferred group={} cause={}", config.group(), cause.toString());
    }
  }

  private boolean isReplaced(long onDisk) {
    return IdentityStamp.isPresent(onDisk)
        && IdentityStamp.provisional(onDisk) != IdentityStamp.provisional(stamp);
  }
}
