package io.quorate.raft.internal.replica;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.quorate.raft.RaftException;
import io.quorate.raft.core.Refusal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * The pending linearizable reads. Those of one turn are confirmed by the core together, and run
 * once the state machine has applied the entries up to the confirmed index.
 */
final class ReadQueue {
  private record Unconfirmed(long atNanos, List<ReadTask<?>> tasks) {}

  private record Ready(long index, long requestedNanos, List<ReadTask<?>> tasks) {}

  private final int max;

  /** The reads that have left this queue, and wait for the state machine's thread. */
  private final IntSupplier queued;

  private final List<ReadTask<?>> gathered = new ArrayList<>();
  private final Map<Long, Unconfirmed> unconfirmed = new HashMap<>();
  private final Deque<Ready> ready = new ArrayDeque<>();
  private long lastRead;
  private int waiting;

  /** The state includes every entry that was committed at this time. */
  private long freshAsOfNanos;

  private boolean everFresh;

  ReadQueue(int max, IntSupplier queued) {
    this.queued = queued;
    this.max = max;
  }

  boolean isFull() {
    return waiting + queued.getAsInt() >= max;
  }

  void gather(ReadTask<?> task, long leader) {
    if (isFull()) {
      task.result()
          .completeExceptionally(new RaftException.Refused(Refusal.TOO_MANY_READS, leader));
    } else {
      waiting++;
      gathered.add(task);
    }
  }

  /**
   * Returns the number under which the core is to confirm all gathered reads; 0 if there are none.
   */
  long closeBatch(long nowNanos) {
    if (gathered.isEmpty()) {
      return 0;
    }
    unconfirmed.put(++lastRead, new Unconfirmed(nowNanos, List.copyOf(gathered)));
    gathered.clear();
    return lastRead;
  }

  void confirmed(long read, long index) {
    Unconfirmed of = unconfirmed.remove(read);
    if (of != null) {
      ready.add(new Ready(index, of.atNanos, of.tasks));
    }
  }

  void refused(long read, RaftException why) {
    Unconfirmed of = unconfirmed.remove(read);
    if (of != null) {
      waiting -= of.tasks.size();
      of.tasks.forEach(task -> task.result().completeExceptionally(why));
    }
  }

  /** Removes and returns the reads that may run once {@code index} is applied. */
  List<ReadTask<?>> due(long index) {
    List<ReadTask<?>> due = List.of();
    // In the order of the requests: a read may wait for an earlier one with a higher index.
    while (!ready.isEmpty() && ready.peek().index <= index) {
      Ready first = ready.remove();
      if (due.isEmpty()) {
        due = new ArrayList<>();
      }
      due.addAll(first.tasks);
      waiting -= first.tasks.size();
      if (!everFresh || first.requestedNanos - freshAsOfNanos > 0) {
        freshAsOfNanos = first.requestedNanos;
        everFresh = true;
      }
    }
    return due;
  }

  /** Whether the state, once it has applied the entries it was given, is at most this old. */
  boolean isFresh(Duration maxAge, long nowNanos) {
    return everFresh && nowNanos - freshAsOfNanos <= NANOSECONDS.convert(maxAge);
  }

  void failAll(RaftException why) {
    List<ReadTask<?>> all = new ArrayList<>(gathered);
    unconfirmed.values().forEach(each -> all.addAll(each.tasks));
    ready.forEach(each -> all.addAll(each.tasks));
    gathered.clear();
    unconfirmed.clear();
    ready.clear();
    waiting = 0;
    all.forEach(task -> task.result().completeExceptionally(why));
  }
}
