package io.quorate.raft.internal.replica;

import io.quorate.raft.core.RaftCore;
import io.quorate.raft.replica.ReplicaConfig;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watchdog that detects a lagging or blocked state machine. It periodically queues an empty probe
 * task on the state machine's executor, so it detects blocking from any cause: a command, a read, a
 * listener or a continuation. Confined to the event loop.
 *
 * <p>With T as the election timeout, a node is <em>behind</em> while it restores a snapshot, while
 * work has waited longer than T, or while the backlog exceeds four times {@code applyBytesMax}. It
 * still votes, but waits an extra 3T before campaigning, and is the last choice for a leadership
 * transfer whatever its priority.
 *
 * <p>A leader is <em>stuck</em> while it restores, or when work has waited longer than 5T. It
 * transfers leadership to a voter that is not behind. If there is none, as with a command that is
 * slow everywhere, it remains leader. The limit doubles each time the node loses leadership after
 * exceeding it, up to 320T, and is reset after 3,600T without such a change.
 *
 * <p>A state machine is <em>stalled</em> when its thread has made no progress for 5T. The node logs
 * the thread's stack, but is not stopped and still passes its liveness check.
 */
final class MachineWatch {
  private static final Logger LOG = LoggerFactory.getLogger(MachineWatch.class);

  /**
   * The lag, in election timeouts, at which a leader transfers leadership. Followers report lag
   * after one timeout, so a delay that affects all nodes rules them out as successors well before
   * this.
   */
  private static final int STUCK_TIMEOUTS = 5;

  /**
   * The number of election timeouts without a leadership transfer after which the lag threshold is
   * reset.
   */
  private static final int RESET_TIMEOUTS = 3_600;

  private final ReplicaConfig config;
  private final RaftCore core;
  private final Applier applier;
  private final Executor machine;
  private final long electionNanos;

  /**
   * A clock that advances by a bounded amount per tick, so that a pause of the whole process does
   * not count as state machine lag.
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
    machine.execute(() -> {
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
    // A lagging node recovers only when a probe completes in time, so that its status does not
    // flap between slow probes.
    boolean wasLate = isAwaited ? isBehind : clock - probedAt > electionNanos;
    if (!isAwaited && clock - probedAt >= electionNanos / 2) {
      probe(wantedIndex);
    }
    isBehind = applier.isRestoring() || hasBacklog || wasLate || lag > electionNanos;
    core.machine(isBehind, applier.isRestoring() || isStuck(lag));
    report();
  }

  /**
   * Returns whether this leader should transfer leadership because of its lag. The threshold
   * doubles with each transfer; otherwise work that blocks only leaders would rotate leadership
   * forever.
   */
  private boolean isStuck(long lag) {
    if (wasStuckLeader && !core.isLeader()) {
      handovers = Math.min(handovers + 1, 6);
      handedOverAt = clock;
    } else if ((clock - handedOverAt) / RESET_TIMEOUTS > electionNanos) {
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

  /** Returns whether the state machine is restoring or lagging. Thread-safe. */
  boolean isBehind() {
    return isBehind;
  }

  Duration stall() {
    long nanos = clock - progressedAt;
    return nanos / STUCK_TIMEOUTS < electionNanos ? Duration.ZERO : Duration.ofNanos(nanos);
  }
}
