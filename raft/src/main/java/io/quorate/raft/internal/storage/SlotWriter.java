package io.quorate.raft.internal.storage;

import io.quorate.raft.core.Starts;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a group's state to its {@link HardStateSlots} in the background. Updates are coalesced: if
 * several arrive during a write, only the latest is written next.
 */
final class SlotWriter {
  private record Pending(long sequence, GroupState state, @Nullable Starts starts) {}

  private final HardStateSlots slots;
  private final StartsFile startsFile;
  private final Background background;
  private final LongSupplier durableLogPosition;
  private final Runnable changed;
  private final Consumer<Throwable> failed;
  private final AtomicReference<@Nullable Pending> pending = new AtomicReference<>();

  /** The last requested sequence number; used by the group's thread only. */
  private long requested;

  private volatile long durable;

  SlotWriter(
      HardStateSlots slots,
      StartsFile startsFile,
      Background background,
      LongSupplier durableLogPosition,
      Runnable changed,
      Consumer<Throwable> failed) {
    this.slots = slots;
    this.startsFile = startsFile;
    this.background = background;
    this.durableLogPosition = durableLogPosition;
    this.changed = changed;
    this.failed = failed;
    requested = slots.sequence();
    durable = requested;
  }

  /**
   * Writes a state now, to both slots if one of them is unreadable; durable on return.
   *
   * @throws IOException if the disk fails
   */
  void writeNow(GroupState state, Starts starts) throws IOException {
    startsFile.write(starts);
    do {
      requested++;
      slots.write(requested, state, durableLogPosition.getAsLong());
    } while (!slots.isComplete());
    durable = requested;
  }

  /**
   * Schedules a write of the state.
   *
   * @param starts the start history, which is written before the state; null if it is unchanged
   */
  void write(GroupState state, @Nullable Starts starts) {
    long sequence = ++requested;
    Pending before =
        pending.getAndUpdate(old ->
            new Pending(sequence, state, starts == null && old != null ? old.starts : starts));
    if (before == null) {
      background.execute(this::writePending);
    }
  }

  private void writePending() {
    Pending next = pending.getAndSet(null);
    if (next == null) {
      return;
    }
    try {
      if (next.starts != null) {
        startsFile.write(next.starts);
      }
      slots.write(next.sequence, next.state, durableLogPosition.getAsLong());
      durable = next.sequence;
    } catch (IOException | RuntimeException | Error e) {
      failed.accept(e);
    }
    changed.run();
  }

  /** The sequence number of the last requested state. */
  long requested() {
    return requested;
  }

  /** Returns the sequence number up to which all requested states are durable. Thread-safe. */
  long durable() {
    return durable;
  }
}
