package io.quorate.raft.internal.replica;

import io.quorate.raft.core.Message;
import io.quorate.raft.log.EntryBatch;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the appends for one follower in order. If a cached append overtook one that is being read
 * from disk, the follower would reject it, and the leader would resend its whole window. The queue
 * holds consecutive appends only, so that window bounds it. Confined to the event loop.
 */
final class AppendQueue {
  /** An append without its entries. */
  record Header(
      long term,
      long previousIndex,
      long previousTerm,
      long lastIndex,
      long commitIndex,
      long boot) {
    boolean follows(Header other) {
      return term == other.term && previousIndex == other.lastIndex;
    }

    boolean repeats(Header other) {
      return equals(
          new Header(
              other.term,
              other.previousIndex,
              other.previousTerm,
              other.lastIndex,
              commitIndex,
              other.boot));
    }
  }

  private record Queued(Header header, ReplicaStore.@Nullable Entries entries) {}

  private final Lanes lanes;
  private final Consumer<Message.Append> sender;
  private final Runnable onLoss;
  private final Deque<Queued> waiting = new ArrayDeque<>();
  private @Nullable Header reading;
  private boolean isDraining;

  AppendQueue(Lanes lanes, Consumer<Message.Append> sender, Runnable onLoss) {
    this.lanes = lanes;
    this.sender = sender;
    this.onLoss = onLoss;
  }

  /** Sends an append after the earlier ones. Its entries are null if it has none. */
  void add(Header header, ReplicaStore.@Nullable Entries entries) {
    Queued last = waiting.peekLast();
    if (last != null && !header.follows(last.header)) {
      waiting.clear(); // The leader has started again from another index.
    } else if (last != null && last.entries == null) {
      waiting.removeLast();
    }
    if (reading == null || !header.repeats(reading)) {
      waiting.add(new Queued(header, entries));
      drain();
    }
  }

  private void drain() {
    isDraining = true;
    while (reading == null && !waiting.isEmpty()) {
      Queued next = waiting.remove();
      reading = next.header;
      ReplicaEffects.load(lanes, next.entries, batches -> send(next.header, batches), this::fail);
    }
    isDraining = false;
  }

  private void send(Header header, List<EntryBatch> batches) {
    reading = null;
    sender.accept(
        new Message.Append(
            header.term,
            header.previousIndex,
            header.previousTerm,
            batches,
            header.commitIndex,
            header.boot));
    if (!isDraining) {
      drain();
    }
  }

  private void fail(IOException unused) {
    reading = null;
    waiting.clear();
    onLoss.run();
  }
}
