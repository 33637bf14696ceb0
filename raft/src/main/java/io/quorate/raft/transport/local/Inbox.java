package io.quorate.raft.transport.local;

import io.quorate.raft.codec.MessageCodec;
import io.quorate.raft.core.Message;
import io.quorate.raft.transport.Traffic;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one node: first tasks, then heartbeats, votes and reads, then entries. The links
 * take turns. Bounded in bytes for each link and class of messages. Filled by any thread, emptied
 * by one.
 */
final class Inbox {
  /** How long a link pauses when the receiver had no room for its message. */
  private static final long REST_NANOS = 1_000_000;

  /** A queued message, or a task if {@code message} is {@code null}. */
  record Waiting(
      long from, int group, @Nullable Message message, long stamp, int bytes, Runnable task) {}

  private static final class Lane {
    final Deque<Waiting> waiting = new ArrayDeque<>();
    long bytes;
    boolean rests;
  }

  private final int bytesMax;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  // The fields below are guarded by the lock.
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Map<Long, Lane> control = new LinkedHashMap<>();
  private final Map<Long, Lane> entries = new LinkedHashMap<>();
  private boolean closed;

  Inbox(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** The links for a message's class. */
  private Map<Long, Lane> links(Message message) {
    return switch (Traffic.of(message)) {
      case CONTROL -> control;
      case ENTRIES -> entries;
    };
  }

  /** The result of queueing a message. */
  enum Outcome {
    /** It is the first one in the queue. */
    FIRST,
    /** Others are queued before it. */
    WAITS,
    /** There was no room: it is lost. */
    NO_ROOM
  }

  Outcome put(long from, int group, Message message, long stamp) {
    int bytes = MessageCodec.encodedBytes(message);
    lock.lock();
    try {
      Lane lane = links(message).computeIfAbsent(from, sender -> new Lane());
      if (closed || lane.bytes + bytes > bytesMax) {
        return Outcome.NO_ROOM;
      }
      lane.bytes += bytes;
      lane.waiting.add(new Waiting(from, group, message, stamp, bytes, () -> {}));
      changed.signal();
      return lane.waiting.size() == 1 ? Outcome.FIRST : Outcome.WAITS;
    } finally {
      lock.unlock();
    }
  }

  /** Queues a task; returns whether it will run. */
  boolean put(Runnable task) {
    lock.lock();
    try {
      if (closed) {
        return false;
      }
      tasks.add(task);
      changed.signal();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Waits for the next message or task. Its bytes stay accounted for until {@link #done}. */
  @Nullable Waiting take() throws InterruptedException {
    lock.lock();
    try {
      while (!closed) {
        Waiting next = poll();
        if (next != null) {
          return next;
        }
        boolean urgentRested = wakeAll(control);
        boolean entriesRested = wakeAll(entries);
        if (urgentRested || entriesRested) {
          // If a message comes meanwhile, the paused links are retried early, which is harmless.
          var unused = changed.awaitNanos(REST_NANOS);
        } else {
          changed.await();
        }
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Waiting poll() {
    Runnable task = tasks.poll();
    if (task != null) {
      return new Waiting(0, 0, null, 0, 0, task);
    }
    Waiting urgent = poll(control);
    return urgent == null ? poll(entries) : urgent;
  }

  private static @Nullable Waiting poll(Map<Long, Lane> links) {
    for (Map.Entry<Long, Lane> entry : links.entrySet()) {
      Lane lane = entry.getValue();
      if (!lane.rests && !lane.waiting.isEmpty()) {
        // Move it behind the others, so that each link gets its turn.
        links.remove(entry.getKey());
        links.put(entry.getKey(), lane);
        return lane.waiting.peek();
      }
    }
    return null;
  }

  /** Resumes the paused links; returns whether there were any. */
  private static boolean wakeAll(Map<Long, Lane> kind) {
    boolean any = false;
    for (Lane lane : kind.values()) {
      any |= lane.rests;
      lane.rests = false;
    }
    return any;
  }

  /** A message was delivered or dropped: releases its bytes. */
  void done(Waiting waiting) {
    settle(waiting, true);
  }

  /** There was no room for a message: it stays the first of its link, which pauses for a while. */
  void rest(Waiting waiting) {
    settle(waiting, false);
  }

  private void settle(Waiting waiting, boolean gone) {
    Message message = waiting.message;
    lock.lock();
    try {
      Lane lane = message == null ? null : links(message).get(waiting.from);
      if (lane == null) {
        return;
      }
      lane.rests = !gone;
      if (gone) {
        lane.waiting.remove();
        lane.bytes -= waiting.bytes;
      }
    } finally {
      lock.unlock();
    }
  }

  void close() {
    lock.lock();
    try {
      closed = true;
      tasks.clear();
      control.clear();
      entries.clear();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
