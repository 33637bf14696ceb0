package io.quorate.raft.replica;

import io.quorate.raft.core.RaftCore;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches whether the state machine keeps up. An empty task is queued behind its work from time to
 * time, so a block shows whatever causes it: a command, a read, a listener or a continuation. Used
 * on the loop.
 */
final class MachineWatch {
  private static final Logger LOG = LoggerFactory.getLogger(MachineWatch.class);

  /**
   * Followers count as behind after one timeout, so a common delay shows on them well before this.
   */
  private static final int STUCK_TIMEOUTS = 5;

  /** After this many election timeouts without a handover, the limit returns to its first value. */
  private static final int CALM_TIMEOUTS = 3_600;

  private final ReplicaConfig config;
  private final RaftCore core;
  private final Applier applier;
  private final Executor machine;
  private final long electionNanos;

  /**
   * Advances with the ticks only, so that a pause of the whole process is not blamed on the
   * machine.
   */
  private long clock;

  private long tickedNanos;
  private volatile boolean isProbing;
  private volatile @Nullable Thread thread;
  private long probedAt;

  /**
   * The entry that was committed when the probe was queued; it may not have been handed over yet.
   */
  private long awaitedIndex;

  private long progress;
  private long progressedAt;
  private boolean isReported;
  private volatile boolean isBehind;
  private boolean wasStuckLeader;
  private int handovers;
  private long handedOverAt;

  MachineWatch(ReplicaConfig config, RaftCore core, Applier applier, Executor machine, long now) {
    this.config = config;
    this.core = core;
    this.applier = applier;
    this.machine = machine;
    electionNanos = config.core().electionTimeout().toNanos();
    tickedNanos = now;
    probe(0);
  }

  private void probe(long wantedIndex) {
    probedAt = clock;
    awaitedIndex = wantedIndex;
    isProbing = true;
    machine.execute(
        () -> {
          thread = Thread.currentThread();
          isProbing = false;
        });
  }

  void tick(long now, long wantedIndex, boolean hasBacklog) {
    clock += Math.clamp(now - tickedNanos, 0, electionNanos / 2);
    tickedNanos = now;
    boolean isAwaited = isProbing || applier.appliedIndex() < awaitedIndex;
    long lag = isAwaited ? clock - probedAt : 0;
    if (!isAwaited || progress != applier.progress()) {
      progress = applier.progress();
      progressedAt = clock;
    }
    // A node stays behind until a probe is answered in time, not just between two late ones.
    boolean wasLate = isAwaited ? isBehind : clock - probedAt > electionNanos;
    if (!isAwaited && clock - probedAt >= electionNanos / 2) {
      probe(wantedIndex);
    }
    isBehind = applier.isRestoring() || hasBacklog || wasLate || lag > electionNanos;
    core.machine(isBehind, applier.isRestoring() || isStuck(lag));
    report();
  }

  /**
   * The limit doubles with each handover, or else work that blocks only leaders would rotate them
   * forever.
   */
  private boolean isStuck(long lag) {
    if (wasStuckLeader && !core.isLeader()) {
      handovers = Math.min(handovers + 1, 6);
      handedOverAt = clock;
    } else if ((clock - handedOverAt) / CALM_TIMEOUTS > electionNanos) {
      handovers = 0;
    }
    wasStuckLeader = core.isLeader() && lag / (STUCK_TIMEOUTS << handovers) > electionNanos;
    return wasStuckLeader;
  }

  private void report() {
    boolean isStalled = !stall().isZero();
    Thread blocked = thread;
    // In a simulation all executors share one thread, whose stack would show nothing.
    if (isStalled && !isReported && blocked != null && !blocked.equals(Thread.currentThread())) {
      Exception stack = new IllegalStateException("the stack of " + blocked.getName());
      stack.setStackTrace(blocked.getStackTrace());
      LOG.warn(
          "raft.machine.stalled node={} group={} waited={}",
          config.core().self(),
          config.group(),
          stall(),
          stack);
    }
    isReported = isStalled;
  }

  /** Any thread. */
  boolean isBehind() {
    return isBehind;
  }

  Duration stall() {
    long nanos = clock - progressedAt;
    return nanos / STUCK_TIMEOUTS < electionNanos ? Duration.ZERO : Duration.ofNanos(nanos);
  }
}
