package io.quorate.raft.transport.local;

import io.quorate.raft.core.Message;
import io.quorate.raft.internal.Traffic;
import io.quorate.raft.internal.codec.MessageCodec;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The inbound queue of one node. Tasks have the highest priority, followed by control messages
 * (heartbeats, votes and reads) and then entries. Within each class of messages, every sender's
 * link has its own queue with a byte limit, and the links are served round-robin. Supports many
 * producers and a single consumer.
 */
final class Inbox {
  /**
   * How long a link is paused after the receiver rejected its message because its queue was full.
   */
  private static final long RETRY_DELAY_NANOS = 1_000_000;

  /** A queued message, or a task if {@code message} is {@code null}. */
  record Waiting(
      long from, int group, @Nullable Message message, long stamp, int bytes, Runnable task) {}

  private static final class LinkQueue {
    final Deque<Waiting> waiting = new ArrayDeque<>();
    long bytes;
    boolean paused;
  }

  private final int bytesMax;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  // The fields below are guarded by the lock.
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Map<Long, LinkQueue> control = new LinkedHashMap<>();
  private final Map<Long, LinkQueue> entries = new LinkedHashMap<>();
  private boolean closed;

  Inbox(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** The links for a message's class. */
  private Map<Long, LinkQueue> links(Message message) {
    return switch (Traffic.of(message)) {
      case CONTROL -> control;
      case ENTRIES -> entries;
    };
  }

  /** The result of queueing a message. */
  enum Outcome {
    /** The message is the first in its queue. */
    FIRST,
    /** The message was queued behind other messages. */
    WAITS,
    /** The queue is full or closed, so the message was dropped. */
    NO_ROOM
  }

  Outcome put(long from, int group, Message message, long stamp) {
    int bytes = MessageCodec.encodedBytes(message);
    lock.lock();
    try {
      LinkQueue queue = links(message).computeIfAbsent(from, sender -> new LinkQueue());
      if (closed || queue.bytes + bytes > bytesMax) {
        return Outcome.NO_ROOM;
      }
      queue.bytes += bytes;
      queue.waiting.add(new Waiting(from, group, message, stamp, bytes, () -> {}));
      changed.signal();
      return queue.waiting.size() == 1 ? Outcome.FIRST : Outcome.WAITS;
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
        boolean controlWasPaused = resumeAll(control);
        boolean entriesWerePaused = resumeAll(entries);
        if (controlWasPaused || entriesWerePaused) {
          // If a message comes meanwhile, the paused links are retried early, which is harmless.
          changed.awaitNanos(RETRY_DELAY_NANOS);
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

  private static @Nullable Waiting poll(Map<Long, LinkQueue> links) {
    for (Map.Entry<Long, LinkQueue> entry : links.entrySet()) {
      LinkQueue queue = entry.getValue();
      if (!queue.paused && !queue.waiting.isEmpty()) {
        // Move it behind the others, so that each link gets its turn.
        links.remove(entry.getKey());
        links.put(entry.getKey(), queue);
        return queue.waiting.peek();
      }
    }
    return null;
  }

  /** Resumes the paused links; returns whether there were any. */
  private static boolean resumeAll(Map<Long, LinkQueue> kind) {
    boolean any = false;
    for (LinkQueue queue : kind.values()) {
      any |= queue.paused;
      queue.paused = false;
    }
    return any;
  }

  /** Removes a message that was delivered or dropped, and releases its bytes. */
  void done(Waiting waiting) {
    finishAttempt(waiting, true);
  }

  /**
   * Briefly pauses the link of a message that the receiver rejected. The message stays at the head
   * of its queue.
   */
  void retryLater(Waiting waiting) {
    finishAttempt(waiting, false);
  }

  private void finishAttempt(Waiting waiting, boolean consumed) {
    Message message = waiting.message;
    lock.lock();
    try {
      LinkQueue queue = message == null ? null : links(message).get(waiting.from);
      if (queue == null) {
        return;
      }
      queue.paused = !consumed;
      if (consumed) {
        queue.waiting.remove();
        queue.bytes -= waiting.bytes;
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
