package io.quorate.raft.internal.replica;

import io.quorate.raft.RaftException;
import io.quorate.raft.StateMachine;
import io.quorate.raft.internal.DurableStore;
import io.quorate.raft.internal.codec.CommandList;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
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

  private static final byte[] EMPTY = {};

  private final StateMachine machine;

  /** The state machine if it is durable; otherwise null. */
  private final @Nullable DurableStore durable;

  /** The results that wait for the durable machine's commit. Used on its executor only. */
  private final List<Runnable> uncommitted = new ArrayList<>();

  /** A counter of completed work on the state machine's thread, used to detect stalls. */
  private final AtomicLong progress = new AtomicLong();

  private final AtomicInteger queuedReads = new AtomicInteger();

  /** The size of the last snapshot that was written or restored. */
  private final AtomicLong snapshotBytes = new AtomicLong();

  private final Lanes lanes;
  private final long bytesMax;

  /** Requests more entries once the apply queue has capacity again. Runs on the event loop. */
  private final Runnable pump;

  /** Receives an exception thrown by the state machine. Runs on the event loop. */
  private final Consumer<Throwable> onFailure;

  private final AtomicLong outstandingBytes = new AtomicLong();
  private final AtomicBoolean isPumpRequested = new AtomicBoolean();

  /** The index of the latest snapshot to restore. */
  private final AtomicLong restoreIndex = new AtomicLong();

  /** The last entry that was applied; written by the state machine's executor. */
  private volatile long appliedIndex;

  /** Whether the state machine has failed or was abandoned, and must not be called any more. */
  private volatile boolean failed;

  private volatile boolean isAbandoned;
  private volatile boolean isStopped;
  private volatile Executor snapshotWriter;

  /**
   * Whether entries are skipped because the state is outdated until a newer snapshot is restored.
   * Confined to the state machine's executor.
   */
  private boolean skipping;

  /**
   * The reads that are deferred while {@link #skipping} is set. Confined to the state machine's
   * executor.
   */
  private final List<ReadTask<?>> held = new ArrayList<>();

  Applier(
      StateMachine machine,
      Lanes lanes,
      long bytesMax,
      Runnable pump,
      Consumer<Throwable> onFailure) {
    this.machine = machine;
    durable = machine instanceof DurableStore store ? store : null;
    this.lanes = lanes;
    snapshotWriter = lanes.slow();
    this.bytesMax = bytesMax;
    this.pump = pump;
    this.onFailure = onFailure;
  }

  /**
   * Returns whether the apply queue has capacity for more entries. If not, {@code pump} is called
   * once it has.
   */
  boolean hasRoom() {
    if (outstandingBytes.get() < bytesMax) {
      return true;
    }
    isPumpRequested.set(true);
    // Entries may have been finished between the two checks, before the flag was set: check again.
    return outstandingBytes.get() < bytesMax && isPumpRequested.compareAndSet(true, false);
  }

  /** Returns the index of the last applied entry. Thread-safe. */
  long appliedIndex() {
    return appliedIndex;
  }

  @Nullable DurableStore durable() {
    return durable;
  }

  /** Continues after the entries that a durable machine already contains. */
  void resumeAt(long index) {
    appliedIndex = index;
  }

  boolean isRestoring() {
    return appliedIndex < restoreIndex.get();
  }

  long progress() {
    return progress.getOpaque();
  }

  private void progressed() {
    progress.setOpaque(progress.getPlain() + 1);
  }

  int queuedReads() {
    return queuedReads.get();
  }

  long snapshotBytes() {
    return snapshotBytes.get();
  }

  void writeSnapshotsOn(Executor writer) {
    snapshotWriter = writer;
  }

  /** Records that the replica has stopped, so that a snapshot is expected to fail. */
  void stop() {
    isStopped = true;
  }

  void abandon() {
    isAbandoned = true;
    failed = true;
    if (durable != null) {
      durable.abandon();
    }
  }

  boolean isAbandoned() {
    return isAbandoned;
  }

  void apply(List<Work> works, long bytes) {
    outstandingBytes.addAndGet(bytes);
    lanes
        .apply()
        .execute(() -> {
          if (!skipping) {
            guarded(() -> applyAll(works));
          }
          if (failed || skipping) {
            String what =
                failed
                    ? "the state machine failed while the command was applied"
                    : "this node restored a snapshot that covers the command";
            works.forEach(work -> failAsUnknown(work, what));
          } else {
            appliedIndex = works.getLast().batch.lastIndex();
          }
          outstandingBytes.addAndGet(-bytes);
          if (isPumpRequested.get() && isPumpRequested.compareAndSet(true, false)) {
            lanes.loop().execute(pump);
          }
        });
  }

  private void applyAll(List<Work> works) throws IOException {
    works.forEach(this::applyOne);
    if (durable != null && !failed) {
      EntryBatch last = works.getLast().batch;
      durable.commit(last.lastIndex(), last.term());
      uncommitted.forEach(Runnable::run);
      uncommitted.clear();
    }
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
      byte[] result =
          Objects.requireNonNullElse(machine.apply(index++, work.batch.term(), command), EMPTY);
      progressed();
      if (work.waiting != null) {
        CompletableFuture<byte[]> caller = work.waiting.get(at++).result();
        if (durable == null) {
          caller.complete(result);
        } else {
          uncommitted.add(() -> caller.complete(result));
        }
      }
    }
  }

  /** Fails the proposals of a batch that is not applied here: their outcome is unknown. */
  static void failAsUnknown(Work work, String what) {
    if (work.waiting != null) {
      RaftException why = new RaftException.Unknown(what, null);
      work.waiting.forEach(proposal -> proposal.result().completeExceptionally(why));
    }
  }

  void read(List<ReadTask<?>> tasks) {
    queuedReads.addAndGet(tasks.size());
    lanes
        .apply()
        .execute(() -> {
          if (failed) {
            refuse(tasks);
          } else if (skipping) {
            held.addAll(tasks);
          } else {
            tasks.forEach(this::run);
          }
        });
  }

  private void run(ReadTask<?> task) {
    queuedReads.decrementAndGet();
    if (failed) {
      refuse(List.of(task));
      return;
    }
    task.run();
    progressed();
  }

  private static void refuse(List<ReadTask<?>> tasks) {
    RaftException why = new RaftException.Stopped("the state machine failed", null);
    tasks.forEach(task -> task.result().completeExceptionally(why));
  }

  /**
   * Replaces the state with a snapshot. If the snapshot was already deleted because a newer one is
   * about to be restored, the restore is skipped, and so are the entries up to the newer snapshot.
   */
  void restore(SnapshotMark mark, SnapshotVault vault) {
    restoreIndex.set(mark.index());
    lanes.apply().execute(() -> guarded(() -> restoreNow(mark, vault)));
  }

  private void restoreNow(SnapshotMark mark, SnapshotVault vault) throws IOException {
    try (InputStream in = vault.open(mark)) {
      snapshotBytes.set(0);
      machine.restore(
          Counting.of(
              in,
              bytes -> {
                snapshotBytes.addAndGet(bytes);
                progressed();
              }));
    } catch (IOException e) {
      if (restoreIndex.get() == mark.index()) {
        throw e;
      }
      skipping = true;
      return;
    }
    if (durable != null) {
      durable.commit(mark.index(), mark.term());
    }
    skipping = false;
    appliedIndex = mark.index();
    held.forEach(this::run);
    held.clear();
  }

  /** Takes a snapshot of the state after all entries that were submitted before this call. */
  void snapshot(SnapshotMark mark, long keptIndex, SnapshotVault vault, Consumer<Boolean> done) {
    afterSync(
        done,
        () -> {
          try {
            StateMachine.View view = machine.snapshot();
            snapshotWriter.execute(
                () -> save(mark, done, () -> write(view, mark, keptIndex, vault)));
          } catch (RuntimeException | Error e) {
            // Taking a view does not change the state, so the node can go on.
            notSaved(mark, done, e);
          }
        });
  }

  private void write(StateMachine.View view, SnapshotMark mark, long keptIndex, SnapshotVault vault)
      throws IOException {
    AtomicLong bytes = new AtomicLong();
    try {
      vault.save(mark, out -> view.writeTo(Counting.of(out, bytes::addAndGet)));
    } finally {
      if (!isAbandoned) {
        view.close();
      }
    }
    snapshotBytes.set(bytes.get());
    if (durable != null) {
      vault.checkpoint(mark, keptIndex);
    }
  }

  /** Like {@link #snapshot}, but only records that the durable machine contains these entries. */
  void checkpoint(SnapshotMark mark, long keptIndex, SnapshotVault vault, Consumer<Boolean> done) {
    afterSync(
        done,
        () ->
            lanes.slow().execute(() -> save(mark, done, () -> vault.checkpoint(mark, keptIndex))));
  }

  /**
   * Syncs a durable state machine and then runs {@code next}. The sync must precede log compaction:
   * otherwise a crash could lose applied entries that can no longer be replayed from the log.
   */
  private void afterSync(Consumer<Boolean> done, Runnable next) {
    Body task =
        () -> {
          if (skipping) {
            lanes.loop().execute(() -> done.accept(false));
            return;
          }
          if (durable != null) {
            durable.sync();
          }
          next.run();
        };
    lanes.apply().execute(() -> guarded(task));
  }

  private void save(SnapshotMark mark, Consumer<Boolean> done, Body writing) {
    try {
      writing.run();
      lanes.loop().execute(() -> done.accept(true));
    } catch (IOException | RuntimeException | Error e) {
      notSaved(mark, done, e);
    }
  }

  /** Earlier snapshots are unchanged, and the next one is attempted as usual. */
  private void notSaved(SnapshotMark mark, Consumer<Boolean> done, Throwable why) {
    if (!isStopped) {
      LOG.warn("raft.snapshot.failed index={} cause={}", mark.index(), why.toString(), why);
    }
    lanes.loop().execute(() -> done.accept(false));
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
      lanes.loop().execute(() -> onFailure.accept(e));
    }
  }

  @FunctionalInterface
  private interface Body {
    void run() throws IOException;
  }
}
