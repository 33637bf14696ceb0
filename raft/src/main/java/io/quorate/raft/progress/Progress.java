package io.quorate.raft.progress;

/**
 * The replication progress of one follower, as the leader knows it.
 *
 * <pre>
 *            ack                       entries gone
 *   PROBE ─────────▶ REPLICATE    any ─────────────▶ SNAPSHOT ──── sent, or ack ───▶ PROBE
 *     ◀── reject, unreachable ──┘
 * </pre>
 *
 * <p>Invariant: {@code 0 <= match < next}. Not thread-safe.
 */
public final class Progress {

  /** How entries are sent. */
  public enum State {
    /** One message at a time, until it is known up to where the logs match. */
    PROBE,
    /** Pipelined: as many messages as the window allows, without waiting for answers. */
    REPLICATE,
    /** None, while a snapshot is being sent. */
    SNAPSHOT
  }

  private final long node;
  private final Inflight inflight;
  private State state = State.PROBE;

  /**
   * The last entry the follower has acknowledged as durable. Decreases only when the follower was
   * restarted.
   */
  private long match;

  /** The next entry to send; those from {@code match + 1} up to it are in flight. */
  private long next;

  /** PROBE: whether the one message is in flight. */
  private boolean probeSent;

  /** The last heartbeat sent, and the last one sent before the probe. */
  private long sentRound;

  private long probeRound;

  /**
   * REPLICATE: whether to send a message without entries although the window may be full, to learn
   * the follower's position.
   */
  private boolean nudge;

  /** SNAPSHOT: the last entry of the snapshot that is being sent. */
  private long pendingSnapshot;

  /** From the start of a snapshot until the entries behind it have arrived too. */
  private boolean catchingUp;

  /** The last commit index that was sent, and the last one that the follower has acknowledged. */
  private long sentCommit;

  private long knownCommit;

  /** When the last message came from the follower. */
  private long lastActiveNanos;

  /** The last heartbeat that the follower has answered. */
  private long round;

  /** The boot of the follower that {@code match} belongs to. */
  private long boot;

  /** Whether the follower has announced this boot, so that no other one counts. */
  private boolean announced;

  /** Whether it has all that was committed when this was last checked, since its boot. */
  private boolean complete;

  /** Whether it has lost data since it acknowledged anything, and what it has told before that. */
  private boolean lost;

  private long lostSince;

  /** The last heartbeat that it may have answered before it told when it had no vote. */
  private long tookInRound;

  private int priority;

  /**
   * The progress of a follower whose log is unknown.
   *
   * @param node the follower's id
   * @param next the first entry to try
   * @param nowNanos the current time
   */
  public Progress(long node, long next, int messagesMax, long bytesMax, long nowNanos) {
    this.node = node;
    this.next = next;
    inflight = new Inflight(messagesMax, bytesMax);
    lastActiveNanos = nowNanos;
  }

  /** The follower's id. */
  public long node() {
    return node;
  }

  /** How entries are sent now. */
  public State state() {
    return state;
  }

  /** The last entry it has acknowledged as durable. */
  public long match() {
    return match;
  }

  /** The first entry to send. */
  public long next() {
    return next;
  }

  /** The last entry of the snapshot that is being sent; 0 if there is none. */
  public long pendingSnapshot() {
    return state == State.SNAPSHOT ? pendingSnapshot : 0;
  }

  /** How many bytes of entries are in flight. */
  public long inflightBytes() {
    return inflight.bytes();
  }

  /** How many messages with entries are in flight. */
  public int inflightMessages() {
    return inflight.count();
  }

  /** The commit index sent last. */
  public long sentCommit() {
    return sentCommit;
  }

  /** When the last message came from the follower. Nanoseconds, on the clock of {@link #active}. */
  public long lastActiveNanos() {
    return lastActiveNanos;
  }

  /** The last heartbeat it has answered. */
  public long round() {
    return round;
  }

  /** The follower's latest boot that the leader knows. */
  public long boot() {
    return boot;
  }

  /** Whether it has once had everything that was committed. Before that it may not vote. */
  public boolean isComplete() {
    return complete;
  }

  /** It has everything that is committed. */
  public void completed() {
    complete = true;
  }

  /** The follower's priority, from its last answer. */
  public int priority() {
    return priority;
  }

  /** Whether no entries may be sent now. */
  public boolean isPaused() {
    return switch (state) {
      case PROBE -> probeSent;
      case REPLICATE -> inflight.isFull();
      case SNAPSHOT -> true;
    };
  }

  /** Whether to send a message without entries, to learn the follower's position. */
  public boolean needsNudge() {
    return nudge && state == State.REPLICATE;
  }

  /** Requests a message to the follower, which shows it that the leader knows its latest boot. */
  public void nudge() {
    nudge = true;
  }

  /** Entries from {@code next} to {@code lastIndex} were sent; none, if it is before that. */
  public void sent(long lastIndex, long bytes, long commitIndex) {
    sentCommit = commitIndex;
    nudge = false;
    switch (state) {
      case PROBE -> probeIsUnderWay();
      case REPLICATE -> {
        if (lastIndex >= next) {
          next = lastIndex + 1;
          inflight.add(lastIndex, bytes);
        }
      }
      case SNAPSHOT -> throw new IllegalStateException("state: SNAPSHOT (expected: another)");
    }
  }

  /**
   * The follower has acknowledged all up to {@code index}.
   *
   * @return whether that is new
   */
  public boolean acknowledged(long index, long commitIndex) {
    knownCommit = Math.max(knownCommit, commitIndex);
    inflight.freeTo(index);
    boolean news = index > match;
    if (news) {
      match = index;
    }
    if (index >= match && state == State.PROBE) {
      state = State.REPLICATE;
      inflight.clear();
      next = match + 1;
    }
    next = Math.max(next, match + 1);
    return news;
  }

  /**
   * The follower refused entries after {@code previousIndex}.
   *
   * @param tryNext the first entry to try instead
   * @return whether that is new, and not the answer to an older message
   */
  public boolean rejected(long previousIndex, long tryNext) {
    if (state == State.REPLICATE) {
      if (previousIndex <= match) {
        return false;
      }
      probeFrom(match + 1);
      return true;
    }
    if (previousIndex != next - 1) {
      return false;
    }
    next = Math.max(Math.min(previousIndex, tryNext), match + 1);
    probeSent = false;
    return true;
  }

  /** Returns to PROBE, from {@code tryNext} on. */
  public void probeFrom(long tryNext) {
    state = State.PROBE;
    next = Math.max(tryNext, match + 1);
    probeSent = false;
    nudge = false;
    inflight.clear();
  }

  /** Switches to SNAPSHOT: a snapshot up to {@code index} is sent instead of entries. */
  public void snapshot(long index) {
    state = State.SNAPSHOT;
    pendingSnapshot = index;
    catchingUp = true;
    probeSent = false;
    inflight.clear();
  }

  /**
   * The snapshot has been sent, or could not be: continue after it, or try again, at the next
   * heartbeat's answer.
   */
  public void snapshotSent(boolean delivered) {
    if (state == State.SNAPSHOT) {
      probeFrom(delivered ? pendingSnapshot + 1 : match + 1);
      probeIsUnderWay();
    }
  }

  private void probeIsUnderWay() {
    probeSent = true;
    probeRound = sentRound;
  }

  /** While it catches up by a snapshot, the entry after which it needs the log; otherwise -1. */
  public long catchUpIndex() {
    return catchingUp ? Math.max(match, pendingSnapshot) : -1;
  }

  /** It has reached the leader's latest snapshot. */
  public void caughtUp() {
    catchingUp = false;
  }

  /** A heartbeat is being sent. */
  public void heartbeatSent(long number) {
    sentRound = number;
  }

  /** A message came from the follower. */
  public void active(long nowNanos) {
    lastActiveNanos = nowNanos;
  }

  /**
   * A heartbeat was answered: messages that were sent before it and are still unanswered may be
   * lost.
   */
  public void heartbeatAnswered(long answered, int itsPriority, long lastIndex, long commitIndex) {
    round = Math.max(round, answered);
    priority = itsPriority;
    if (answered > probeRound) {
      probeSent = false;
    }
    if (match < lastIndex) {
      nudge = true;
    }
    if (knownCommit < commitIndex) {
      sentCommit = Math.min(sentCommit, knownCommit);
    }
  }

  /** The follower has announced a start: from now on only messages of this boot count. */
  public void started(long itsBoot) {
    announced = true;
    if (itsBoot != boot) {
      adopt(itsBoot);
    }
  }

  /**
   * The follower has lost data, and its earlier messages may still come: nothing counts until it
   * has been taken in again.
   *
   * @param since the latest index without a vote that it may have told before
   */
  public void lost(long since) {
    if (!lost) {
      lost = true;
      lostSince = since;
      complete = false;
    }
  }

  /** The follower tells that it had no vote at an index; 0 if it does not know one. */
  public void tookIn(long since) {
    lost &= since <= lostSince;
    if (since > 0) {
      tookInRound = sentRound;
    }
  }

  /**
   * The last heartbeat to which it may have answered, before it was taken in, that it has lost
   * data: such an answer may still come.
   */
  public long tookInRound() {
    return tookInRound;
  }

  /** The follower does not announce its starts any more: the highest boot counts. */
  public void startsUnannounced() {
    announced = false;
  }

  private void adopt(long itsBoot) {
    boolean first = boot == 0;
    boot = itsBoot;
    complete = false;
    lost = false;
    tookInRound = 0;
    if (!first) {
      match = 0;
      knownCommit = 0;
      if (state != State.SNAPSHOT) {
        probeFrom(next);
      }
    }
  }

  /**
   * Checks a message's boot. If the follower was restarted, its earlier acknowledgements do not
   * count any more.
   *
   * @param itsBoot the boot in the message
   * @return whether it is the latest known boot, and has lost nothing
   */
  public boolean speaksOf(long itsBoot) {
    if (itsBoot > boot && !announced) {
      adopt(itsBoot);
    }
    return itsBoot == boot && !lost;
  }

  @Override
  public String toString() {
    return "%d %s match=%d next=%d%s"
        .formatted(node, state, match, next, isPaused() ? " paused" : "");
  }
}
