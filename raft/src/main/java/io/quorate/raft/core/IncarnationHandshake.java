package io.quorate.raft.core;

import io.quorate.raft.membership.Membership;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Makes nodes notice that one of them has lost data. Each start of a node has a random number, its
 * boot. Before a node says anything else to another one, that one has stored the boot, and has
 * named the boot that it knew before. If the node does not remember that one, its directory was
 * emptied or replaced by an older copy, and it may have forgotten votes and entries.
 *
 * <pre>
 *   node 3, boot 8                             node 1, knows boot 7 of node 3
 *        Started(8)                  ─────────▶
 *                                    ◀─────────  StartKnown(7)
 *        Started(8, remembers 7)     ─────────▶  stores 8
 *                                    ◀─────────  StartKnown(8)
 * </pre>
 *
 * <p>A node that has lost data neither votes nor acknowledges anything, and tells the leader. The
 * leader makes it a learner. Once that is committed, nothing counts any more that the node has said
 * before ({@link Starts#since}), and it is taken in again like a new node.
 *
 * <p>A node whose store does not keep its starts takes no part.
 */
final class IncarnationHandshake {

  /** After how many election timeouts those are told of this start again that know it. */
  private static final int AGAIN_ROUNDS = 10;

  /** What this node has said to another one. */
  private static final class Other {
    final long node;

    /** Whether that node has stored this start, or does not store starts. */
    boolean knows;

    /** Whether it runs an older release, which neither stores starts nor announces its own. */
    boolean isOlder;

    /** Whether it leads, and says that this node has no vote. */
    boolean deniesVote;

    /** The latest message to it, until it knows. */
    @Nullable Message held;

    boolean asked;
    long askedNanos;
    long askedTerm;

    Other(long node) {
      this.node = node;
    }
  }

  /** An answer to a node that has started, which waits for a write. */
  private record Answer(long write, long to, StartMessage message) {}

  private final CoreState state;
  private final boolean isUsed;

  /** Whether another node has written this directory. */
  private final boolean isForeign;

  private final List<Other> others = new ArrayList<>();
  private final Queue<Answer> answers = new ArrayDeque<>();
  private Starts starts;
  private boolean toldAll;
  private long toldAllNanos;
  private long rounds;

  IncarnationHandshake(CoreState state, Starts starts) {
    this.state = state;
    // A directory that was lost once more may hold the index from the first time.
    this.starts = starts.lost() ? starts.lost(true) : starts;
    isUsed = !starts.own().isEmpty();
    isForeign = isUsed && starts.node() != 0 && starts.node() != state.self;
    state.inDoubt |= isForeign;
  }

  /** Whether this node has lost data, and the leader has not taken it in again. */
  boolean isLost() {
    return starts.lost();
  }

  /**
   * Whether this node had no vote at an entry that it does not have yet. Then the membership that
   * it knows is an old one, and its vote could help a removed node to lead.
   */
  boolean isOutdated() {
    return state.log.lastIndex() < starts.since();
  }

  /** Whether this node is to lead without the votes of others. */
  boolean isAlone() {
    return starts.alone();
  }

  /** The latest known boot of another node; 0 if it is not known. */
  long bootOf(long node) {
    Starts.Known known = starts.others().get(node);
    return known == null ? 0 : known.boot();
  }

  /** The index with which the latest start of a node is stored: see {@link Starts.Known}. */
  long knownAt(long node) {
    Starts.Known known = starts.others().get(node);
    return known == null ? 0 : known.at();
  }

  /** Whether a node runs an older release, which does not announce its starts. */
  boolean isOlder(long node) {
    return isUsed && other(node).isOlder;
  }

  /** Whether any start of a node is known, or it cannot tell any. */
  boolean hasAppeared(long node) {
    return !isUsed || bootOf(node) != 0 || other(node).isOlder;
  }

  /** Whether a node has announced a start: its release stores those of others. */
  boolean isNew(long node) {
    return isUsed && bootOf(node) != 0 && !other(node).isOlder;
  }

  /**
   * A node sends messages of a start that it has not announced. They are late, or it runs an older
   * release again: the answer to the next question tells.
   */
  void onUnannounced(long node) {
    if (isUsed) {
      other(node).knows = false;
    }
  }

  private Other other(long node) {
    for (Other each : others) {
      if (each.node == node) {
        return each;
      }
    }
    Other added = new Other(node);
    others.add(added);
    return added;
  }

  private void store(Starts next) {
    if (isUsed && !next.equals(starts)) {
      starts = next;
      state.out.starts(state.writes.starts(state.now), next);
    }
  }

  /**
   * Tells all members of this start, until they have stored it: also those that are not needed now
   * may have to notice one day that this node has lost its data. Nodes of an older release are told
   * again and again, since they may have been upgraded. All are told again from time to time: a
   * late answer may be from before a node lost what it knew.
   */
  void tellAll() {
    if (!isUsed || (toldAll && state.now - toldAllNanos < state.electionNanos())) {
      return;
    }
    store((isForeign && !toldAll ? starts.lost(true) : starts).of(state.self));
    toldAll = true;
    toldAllNanos = state.now;
    rounds++;
    for (long member : state.log.membership().members().toArray()) {
      Other to = other(member);
      if (member != state.self && (!to.knows || to.isOlder || rounds % AGAIN_ROUNDS == 0)) {
        ask(to, 0, 0);
      }
    }
  }

  /**
   * Whether a message may be sent now.
   *
   * @param message held back, until the receiver has stored this start; null to drop it
   */
  boolean mayTalkTo(long node, @Nullable Message message) {
    if (!isUsed) {
      return true;
    }
    Other to = other(node);
    if (to.knows && (!starts.lost() || starts.since() > 0)) {
      return true;
    }
    if (message != null) {
      to.held = message;
    }
    // A candidate of a new term is answered at once: that data is lost counts in the same term
    // only.
    if (!to.asked
        || to.askedTerm != state.term
        || state.now - to.askedNanos >= state.config.heartbeatInterval().toNanos()) {
      ask(to, 0, 0);
    }
    return to.knows && !starts.lost();
  }

  private void ask(Other to, long remembered, long round) {
    to.asked = true;
    to.askedNanos = state.now;
    to.askedTerm = state.term;
    if (!state.out.sendStart(
        to.node,
        new StartMessage.Started(
            state.term, state.boot, remembered, starts.since(), starts.lost(), round))) {
      to.knows = true; // Nothing can be told, so nothing is waited for.
      to.isOlder = true;
      to.deniesVote = false;
    }
  }

  /** Answers once all that was written so far is durable. */
  private void answer(long node, long boot, long at, boolean hasNoVote) {
    answers.add(
        new Answer(
            state.writes.issued(),
            node,
            new StartMessage.StartKnown(state.term, boot, at, hasNoVote)));
    persisted();
  }

  /** More writes are durable: sends the answers that waited for them. */
  void persisted() {
    while (!answers.isEmpty() && answers.peek().write <= state.writes.persisted()) {
      Answer due = answers.remove();
      state.out.sendStart(due.to, due.message);
    }
  }

  /**
   * Another node has started.
   *
   * @param isLeader whether this node leads
   * @param isReady whether it also knows the latest committed membership
   */
  void onStarted(long from, StartMessage.Started started, boolean isLeader, boolean isReady) {
    other(from).isOlder = false;
    // The commit index may be an old one. So the last membership counts too: by that this node
    // would ask for votes.
    boolean votes =
        state.log.membershipAt(state.commitIndex).quorum().voters().contains(from)
            || state.log.membership().quorum().voters().contains(from);
    Starts.Known known = starts.others().get(from);
    if (known == null
        || !votes
        || known.boot() == started.boot()
        || known.boot() == started.remembered()
        || started.since() > known.at()) {
      long at = started.since();
      if (known != null && known.boot() == started.boot()) {
        at = Math.max(at, known.at());
      } else {
        at = Math.max(at, state.commitIndex);
        if (isLeader && !votes && known != null) {
          // Others have stored the earlier start at an index up to this one: see onStartKnown.
          at = Math.max(at, known.at()) + 1;
        }
        // It may have lost what it knew, so it has to store this node's start again.
        other(from).knows = false;
      }
      store(starts.with(from, new Starts.Known(started.boot(), at)));
      boolean isCertain = isReady && !votes && !awaitsEntry(from);
      answer(from, started.boot(), isCertain ? state.commitIndex : 0, isLeader && !votes);
    } else if (!started.lost()) {
      // An old message may ask, while the latest start is still being written.
      answer(from, known.boot(), known.at(), false);
    }
  }

  /** Whether a node without a vote is told so only after a further entry is committed. */
  boolean awaitsEntry(long node) {
    return knownAt(node) > state.commitIndex;
  }

  /** Another node names the boot of this node that it has stored. */
  void onStartKnown(long from, StartMessage.StartKnown answer) {
    Other to = other(from);
    if (answer.boot() == state.boot) {
      if (answer.hasNoVote() && lacksSince() && answer.at() > 0) {
        store(starts.since(answer.at(), state.self, state.boot));
        // All must know it before this node votes again: see Known.at.
        others.forEach(each -> each.knows = false);
      }
      Message held = to.held;
      to.knows = true;
      to.deniesVote = answer.hasNoVote();
      to.isOlder = answer.at() == StartMessage.StartKnown.NOT_STORED;
      to.held = null;
      if (held != null && held.term() == state.term && !starts.lost()) {
        state.out.send(from, held);
      }
    } else if (starts.remembers(answer.boot())) {
      to.knows = false;
      ask(to, answer.boot(), 0);
    } else if (to.knows || answer.at() < starts.since()) {
      // It answers an old message, or a late one has made it store an older start again.
      to.knows = false;
      ask(to, 0, 0);
    } else if (!starts.lost()) {
      state.inDoubt = true;
      others.forEach(each -> each.knows = false);
      store(starts.lost(true));
    }
  }

  /**
   * After a heartbeat: while data is lost, the leader has to know, until it has made this node a
   * learner that becomes a voter.
   */
  void tellOfLoss(long leader, long round) {
    if (starts.lost() || wantsSince(leader)) {
      ask(other(leader), 0, round);
    }
  }

  /**
   * Whether this node has no vote, and does not know yet since when. Others may know an earlier
   * node with its id, or have been told of a start that its directory, an older copy, does not
   * hold: they would take that for a loss once it votes.
   */
  private boolean wantsSince(long leader) {
    boolean votes = state.log.membership().quorum().voters().contains(state.self);
    return isDenied(leader) || (isUsed && lacksSince() && !votes);
  }

  /**
   * Whether entries of a leader may be stored. They can end with an old membership in which this
   * node has a vote, and it must know by then that it has lost that one: see {@link #isOutdated}. A
   * node in doubt does not vote anyway.
   */
  boolean mayTakeEntries(long leader) {
    return state.inDoubt || !isUsed || (other(leader).knows && !isDenied(leader));
  }

  /** Whether a leader has said that this node has no vote, but not since when. */
  boolean isDenied(long leader) {
    return isUsed && other(leader).deniesVote && lacksSince();
  }

  private boolean lacksSince() {
    return starts.since() == 0 || bootOf(state.self) != state.boot;
  }

  /** Whether a leader may give this node a vote. */
  boolean mayGetVote(long leader) {
    return !wantsSince(leader) || other(leader).isOlder;
  }

  /** Ends the loss once the leader has made this node a learner that becomes a voter. */
  void endLoss() {
    if (!starts.lost() || starts.since() == 0 || state.commitIndex < starts.since()) {
      return;
    }
    Membership members = state.log.membershipAt(state.commitIndex);
    if (members.promoting().contains(state.self) || members.voters().contains(state.self)) {
      store(starts.lost(false));
    }
  }

  /** This node leads, and has taken the others in again. */
  void endAlone() {
    store(starts.alone(false));
  }
}
