package io.quorate.raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the writes that are not durable yet, and holds back the messages that depend on them. Raft
 * requires the term, the vote and the entries to be on stable storage before a node responds
 * (paper, Figure 2); otherwise a crash could undo a vote or an acknowledgement that a quorum has
 * counted.
 *
 * <p>Writes are identified by sequence number rather than by index and term, which avoids an ABA
 * problem: if an entry is written, truncated and written again, the completion of the first write
 * must not mark the second as durable.
 */
final class Writes {

  /** A message that may be sent once {@code write} is durable. */
  private record Held(long write, long to, Message message) {}

  /** Marks a write that does not change the last index of the log. */
  private static final long NO_LOG = -1;

  private long issued;
  private long persisted;
  private long lastHardState;

  /**
   * Ring buffers with one slot per pending write, oldest first: the last log index once the write
   * is durable (or {@link #NO_LOG}), and the time at which it was issued.
   */
  private long[] logEnds = new long[64];

  private long[] times = new long[64];
  private int head;

  private long durableIndex;
  private final List<Held> held = new ArrayList<>();

  Writes(long durableIndex) {
    this.durableIndex = durableIndex;
  }

  /** The last durable entry of the current log. */
  long durableIndex() {
    return durableIndex;
  }

  /** The number of the last write that is durable. */
  long persisted() {
    return persisted;
  }

  /** The number of the last write that was issued. */
  long issued() {
    return issued;
  }

  /** How many writes are not durable yet. */
  int pending() {
    return (int) (issued - persisted);
  }

  /** When the oldest write that is not durable was issued; {@code now} if there is none. */
  long oldestSince(long now) {
    return issued == persisted ? now : times[head];
  }

  long hardState(long now) {
    lastHardState = next(NO_LOG, now);
    return lastHardState;
  }

  /** Numbers the write which records that the log is complete again after a possible data loss. */
  long doubtOver(long now) {
    return next(NO_LOG, now);
  }

  /** Numbers a write of the restart history, {@link Starts}. */
  long starts(long now) {
    return next(NO_LOG, now);
  }

  long append(long lastIndex, long now) {
    return next(lastIndex, now);
  }

  long truncate(long firstIndex, long now) {
    long end = firstIndex - 1;
    durableIndex = Math.min(durableIndex, end);
    for (int i = 0; i < pending(); i++) {
      int at = slot(i);
      logEnds[at] = Math.min(logEnds[at], end);
    }
    return next(end, now);
  }

  long installSnapshot(long index, long now) {
    durableIndex = 0;
    for (int i = 0; i < pending(); i++) {
      logEnds[slot(i)] = NO_LOG;
    }
    return next(index, now);
  }

  private long next(long logEnd, long now) {
    if (pending() == logEnds.length) {
      grow();
    }
    int at = slot(pending());
    logEnds[at] = logEnd;
    times[at] = now;
    return ++issued;
  }

  private int slot(int i) {
    return (head + i) & (logEnds.length - 1);
  }

  private void grow() {
    int size = logEnds.length;
    long[] moreEnds = new long[size * 2];
    long[] moreTimes = new long[size * 2];
    for (int i = 0; i < size; i++) {
      moreEnds[i] = logEnds[slot(i)];
      moreTimes[i] = times[slot(i)];
    }
    logEnds = moreEnds;
    times = moreTimes;
    head = 0;
  }

  /** Sends a message once the current term and vote are durable. */
  void sendInTerm(long to, Message message, Effects out) {
    sendAfter(lastHardState, to, message, out);
  }

  /** Sends a message once all writes so far are durable. */
  void sendDurably(long to, Message message, Effects out) {
    sendAfter(issued, to, message, out);
  }

  private void sendAfter(long write, long to, Message message, Effects out) {
    if (write <= persisted) {
      out.send(to, message);
    } else {
      held.add(new Held(write, to, message));
    }
  }

  /**
   * Marks all writes up to the given number as durable, and sends the messages that waited for
   * them. Acknowledgements to the same leader are coalesced into the last one.
   */
  void persisted(long write, Effects out) {
    Invariant.require(
        write <= issued,
        "storage reported a write as durable that was never issued",
        write,
        issued);
    while (persisted < write) {
      long end = logEnds[head];
      if (end != NO_LOG) {
        durableIndex = end;
      }
      head = slot(1);
      persisted++;
    }
    if (held.isEmpty() || held.stream().noneMatch(each -> each.write <= write)) {
      return;
    }
    List<Held> due = held.stream().filter(each -> each.write <= write).toList();
    held.removeIf(each -> each.write <= write);
    for (int i = 0; i < due.size(); i++) {
      if (!isSuperseded(due, i)) {
        out.send(due.get(i).to, due.get(i).message);
      }
    }
  }

  private static boolean isSuperseded(List<Held> due, int at) {
    if (!(due.get(at).message instanceof Message.AppendAck ack)) {
      return false;
    }
    for (int i = due.size() - 1; i > at; i--) {
      if (due.get(i).message instanceof Message.AppendAck later) {
        return later.term() == ack.term()
            && due.get(i).to == due.get(at).to
            && later.matchIndex() >= ack.matchIndex();
      }
    }
    return false;
  }
}
