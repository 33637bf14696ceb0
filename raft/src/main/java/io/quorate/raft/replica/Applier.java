package io.quorate.raft.replica;

import io.quorate.raft.RaftException;
import io.quorate.raft.StateMachine;
import io.quorate.raft.codec.CommandList;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a replica's state machine: applies entries, serves reads, takes and restores snapshots, in
 * order, on the state machine's executor.
 */
final class Applier {

  /**
   * A batch to apply.
   *
   * @param waiting the proposals that wait for the results, in order; null if none was made at this
   *     node
   */
  record Work(EntryBatch batch, @Nullable List<Proposal> waiting) {}

  private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

  private final StateMachine machine;
  private final Lanes lanes;
  private final long bytesMax;

  /** Called on the loop. */
  private final Runnable pump;

  /** Called on the loop. */
  private final Consumer<Throwable> broken;

  private final AtomicLong outstandingBytes = new AtomicLong();
  private final AtomicBoolean wanted = new AtomicBoolean();

  /** The index of the latest snapshot to restore. */
  private final AtomicLong restoreIndex = new AtomicLong();

  /** The last entry that was applied; written by the state machine's executor. */
  private volatile long appliedIndex;

  /** Whether the state machine has failed or was abandoned, and must not be called any more. */
  private volatile boolean failed;

  private volatile Executor snapshotWriter;

  /**
   * Whether the state is outdated until a newer snapshot is restored. Used on its executor only.
   */
  private boolean skipping;

  /** The reads that wait for that snapshot. Used on its executor only. */
  private final List<ReadTask<?>> held = new ArrayList<>();

  Applier(
      StateMachine machine, Lanes lanes, long bytesMax, Runnable pump, Consumer<Throwable> broken) {
    this.machine = machine;
    this.lanes = lanes;
    snapshotWriter = lanes.slow();
    this.bytesMax = bytesMax;
    this.pump = pump;
    this.broken = broken;
  }

  /** Whether there is room for more entries; if not, {@code pump} is called once there is. */
  boolean hasRoom() {
    if (outstandingBytes.get() < bytesMax) {
      return true;
    }
    wanted.set(true);
    // Entries may have been finished between the two checks, before the flag was set: check again.
    return outstandingBytes.get() < bytesMax && wanted.compareAndSet(true, false);
  }

  /** The last entry that was applied. Any thread. */
  long appliedIndex() {
    return appliedIndex;
  }

  void writeSnapshotsOn(Executor writer) {
    snapshotWriter = writer;
  }

  void abandon() {
    failed = true;
  }

  void apply(List<Work> works, long bytes) {
    outstandingBytes.addAndGet(bytes);
    lanes
        .apply()
        .execute(
            () -> {
              if (!skipping) {
                guarded(() -> works.forEach(this::applyOne));
              }
              if (failed || skipping) {
                String what =
                    failed
                        ? "the state machine failed while the command was applied"
                        : "this node restored a snapshot that covers the command";
                works.forEach(work -> giveUp(work, what));
              } else {
                appliedIndex = works.getLast().batch.lastIndex();
              }
              outstandingBytes.addAndGet(-bytes);
              if (wanted.get() && wanted.compareAndSet(true, false)) {
                lanes.loop().execute(pump);
              }
            });
  }

  private void applyOne(Work work) {
    if (!(work.batch.payload() instanceof Payload.Commands commands)) {
      return;
    }
    long index = work.batch.firstIndex();
    int at = 0;
    for (ByteBuffer command : CommandList.unpack(commands)) {
      if (failed) {
        return;
      }
      byte[] result = machine.apply(index++, work.batch.term(), command);
      if (work.waiting != null) {
        work.waiting.get(at++).result().complete(result);
      }
    }
  }

  /** Fails the proposals of a batch that is not applied here: their outcome is unknown. */
  static void giveUp(Work work, String what) {
    if (work.waiting != null) {
      RaftException why = new RaftException.Unknown(what, null);
      work.waiting.forEach(proposal -> proposal.result().completeExceptionally(why));
    }
  }

  void read(List<ReadTask<?>> tasks) {
    lanes
        .apply()
        .execute(
            () -> {
              if (failed) {
                refuse(tasks);
              } else if (skipping) {
                held.addAll(tasks);
              } else {
                tasks.forEach(ReadTask::run);
              }
            });
  }

  private static void refuse(List<ReadTask<?>> tasks) {
    RaftException why = new RaftException.Stopped("the state machine failed", null);
    tasks.forEach(task -> task.result().completeExceptionally(why));
  }

  /**
   * Replaces the state by a snapshot. If that is already deleted because a newer one is about to be
   * restored, it is skipped, together with the entries that follow it.
   */
  void restore(SnapshotMark mark, SnapshotVault vault) {
    restoreIndex.set(mark.index());
    lanes.apply().execute(() -> guarded(() -> restoreNow(mark, vault)));
  }

  private void restoreNow(SnapshotMark mark, SnapshotVault vault) throws IOException {
    try (InputStream in = vault.open(mark)) {
      machine.restore(in);
    } catch (IOException e) {
      if (restoreIndex.get() == mark.index()) {
        throw e;
      }
      skipping = true;
      return;
    }
    skipping = false;
    appliedIndex = mark.index();
    held.forEach(ReadTask::run);
    held.clear();
  }

  /** Takes a snapshot of the state after all entries that were submitted before this call. */
  void snapshot(SnapshotMark mark, SnapshotVault vault, Consumer<Boolean> done) {
    lanes.apply().execute(() -> guarded(() -> snapshotNow(mark, vault, done)));
  }

  private void snapshotNow(SnapshotMark mark, SnapshotVault vault, Consumer<Boolean> done) {
    if (skipping) {
      lanes.loop().execute(() -> done.accept(false));
      return;
    }
    StateMachine.View view = machine.snapshot();
    snapshotWriter.execute(() -> save(mark, vault, view, done));
  }

  private void save(
      SnapshotMark mark, SnapshotVault vault, StateMachine.View view, Consumer<Boolean> done) {
    boolean saved = false;
    try (view) {
      vault.save(mark, view);
      saved = true;
    } catch (IOException | RuntimeException | Error e) {
      // The snapshots before are unchanged, and the next one is attempted as usual.
      LOG.warn("raft.snapshot.failed index={} cause={}", mark.index(), e.toString(), e);
    }
    boolean told = saved;
    lanes.loop().execute(() -> done.accept(told));
  }

  /**
   * Runs a task, unless the state machine has failed. After an exception it is not called again:
   * its state is undefined.
   */
  private void guarded(Body body) {
    if (failed) {
      return;
    }
    try {
      body.run();
    } catch (IOException | RuntimeException | Error e) {
      failed = true;
      refuse(held);
      held.clear();
      lanes.loop().execute(() -> broken.accept(e));
    }
  }

  @FunctionalInterface
  private interface Body {
    void run() throws IOException;
  }
}
