package io.quorate.core.tx.runtime;

import io.quorate.core.time.Timers;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.TxHead;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads transactions that are due and continues them: after a restart all that the previous process
 * was working on, and at any time those that wait for their next attempt or were added by other
 * processes. It loads only while fewer than {@link RuntimeConfig#liveMax} are in memory.
 *
 * <p>A transaction that cannot be loaded, because its definition is not registered, its records do
 * not fit or reading them fails, is skipped and logged ({@link Quarantine}), and retried at growing
 * intervals or when a request for it comes; other transactions continue. Nothing but a newer epoch
 * or {@link #stop} ends the loop.
 */
final class RecoveryLoop {
  private static final Logger LOGGER = LoggerFactory.getLogger(RecoveryLoop.class);

  /** A transaction whose calls take longer leaves its slot to the next one. */
  static final Duration SLOT_MAX = Duration.ofMillis(500);

  private final TransactionRuntime runtime;
  private final Semaphore slots;
  private final Semaphore nudges = new Semaphore(0);
  private final Set<TxId> revisits = ConcurrentHashMap.newKeySet();
  private final Quarantine aside;
  private final InFlightCounter looking = new InFlightCounter();
  private volatile boolean stopped;
  private volatile boolean waitsForRoom;

  /**
   * Whether to look for what a closed runtime of this epoch has left: the log does not call it due.
   */
  private volatile boolean adopts;

  RecoveryLoop(TransactionRuntime runtime) {
    this.runtime = runtime;
    this.slots = new Semaphore(runtime.config().recoveriesMax());
    this.aside = new Quarantine(runtime::after, this::revisit);
  }

  void start() {
    for (TransactionRuntime other : runtime.shared().members()) {
      other
          .recovery()
          .setAside(null, Integer.MAX_VALUE)
          .forEach(skipped -> other.recovery().revisit(skipped.tx()));
    }
    if (runtime.isEpochReused()) {
      adopts = true;
      runtime.after(
          runtime.config().lease(), () -> adopts = true); // LAZY first records show later.
    }
    looking.begin();
    Thread.ofVirtual().name("quorate-recovery-" + runtime.epoch().number()).start(this::run);
  }

  void nudge() {
    nudges.release();
  }

  /** Reports that a transaction has left memory. */
  void roomFreed() {
    if (waitsForRoom) {
      nudge();
    }
  }

  /** Waits until another transaction fits into memory; returns false once stopped. */
  private boolean awaitRoom() {
    waitsForRoom = true;
    while (!stopped && runtime.live() >= runtime.config().liveMax()) {
      pause();
    }
    waitsForRoom = false;
    return !stopped;
  }

  /** Looks at this transaction again at the next turn. */
  void revisit(TxId tx) {
    revisits.add(tx);
  }

  /**
   * Skips this transaction for a while, or until a request for it comes; returns whether that is to
   * be logged.
   */
  boolean setAside(TxId tx, String why) {
    return aside.put(tx, why, false);
  }

  /** Why a transaction is skipped; {@code null} where it is not. */
  @Nullable String whySetAside(TxId tx) {
    return Stream.concat(Stream.of(runtime), runtime.shared().members().stream())
        .map(member -> member.recovery().aside.why(tx))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /**
   * The skipped transactions in the order of their ids, at most {@code limit}, behind {@code
   * after}.
   */
  List<SetAsideTransaction> setAside(@Nullable TxId after, int limit) {
    return aside.list(after, limit);
  }

  /** The transaction was loaded after all. */
  void takenUp(TxId tx) {
    if (aside.takenUp(tx) && !isOpen(tx)) {
      aside.forget(tx);
    }
  }

  private boolean isOpen(TxId tx) {
    return runtime.log().head(tx).filter(head -> head.status() != TxHead.Status.ENDED).isPresent();
  }

  /** It has ended, or the log does not know it any more. */
  void forget(TxId tx) {
    aside.forget(tx);
  }

  void stop() {
    stopped = true;
    nudge();
  }

  /** Once stopped: returns when it no longer touches the log, or after that long. */
  void awaitStopped(Duration atMost) {
    looking.awaitNone(atMost);
  }

  private void run() {
    try {
      loop();
    } finally {
      looking.end();
    }
  }

  private void loop() {
    while (!stopped) {
      boolean more = false;
      try {
        more = turn();
        if (runtime.health().works(Health.Part.RECOVERY)) {
          aside.logIsBack();
        }
      } catch (FencedException fenced) {
        runtime.fenced(fenced);
        return;
      } catch (Throwable failed) { // an Error too: recovery must go on
        more = false;
        report(failed);
      }
      if (!more) {
        pause();
      }
    }
  }

  private void report(Throwable failed) {
    if (stopped) {
      return;
    }
    try {
      runtime.health().failed(Health.Part.RECOVERY, failed);
      LOGGER.debug("recovery turn failed", failed);
    } catch (Throwable unreported) {
      // Out of memory, most likely: the next turn logs the same, once there is memory to do so.
      nudges.drainPermits();
    }
  }

  private void pause() {
    try {
      if (nudges.tryAcquire(runtime.config().pollInterval().toNanos(), TimeUnit.NANOSECONDS)) {
        nudges.drainPermits();
      }
    } catch (InterruptedException notByUs) {
      // Only the flag stops the loop: a stray interrupt must not.
      nudges.drainPermits();
    }
  }

  /** One look at the log; says whether another would find more. */
  private boolean turn() throws FencedException {
    if (adopts) {
      adopt();
      adopts = false;
    }
    for (TxId tx : Set.copyOf(revisits)) {
      if (!awaitRoom()) {
        return false;
      }
      revisits.remove(tx);
      takeUp(tx);
    }
    int limit = runtime.config().recoveriesMax() * 4;
    int limitMax = limit;
    for (TransactionRuntime member : runtime.shared().members()) {
      RecoveryLoop other = member.recovery();
      limitMax += other.aside.sizeMax() + other.revisits.size() + member.live();
    }
    for (; ; ) {
      List<TxHead> due = runtime.log().due(runtime.epoch(), limit);
      int taken = takeUp(due);
      boolean more = due.size() == limit;
      if (taken > 0 || !more || limit >= limitMax) {
        return taken > 0 && more;
      }
      // All of these are in progress or skipped: further due transactions come after them.
      limit = Math.min(limitMax, 2 * limit);
    }
  }

  private void adopt() throws FencedException {
    Set<TxHead.Status> open = Set.of(TxHead.Status.OPEN);
    List<TxHead> page = runtime.log().list(open, null, Operator.LIMIT_MAX);
    while (!page.isEmpty()) {
      int unused = takeUp(page.stream().filter(head -> head.due() == null).toList());
      page = runtime.log().list(open, page.getLast().tx(), Operator.LIMIT_MAX);
    }
  }

  private boolean isKnown(TxId tx) {
    return runtime.shared().members().stream()
        .anyMatch(member -> member.live(tx) != null || member.recovery().isScheduled(tx));
  }

  private boolean isScheduled(TxId tx) {
    return aside.contains(tx) || revisits.contains(tx);
  }

  /** Waits for a slot; the result gives it back, unless {@link #SLOT_MAX} has done so. */
  private Runnable slot() {
    slots.acquireUninterruptibly();
    AtomicBoolean held = new AtomicBoolean(true);
    Runnable release =
        () -> {
          if (held.getAndSet(false)) {
            slots.release();
          }
        };
    Timers.Timer limit = runtime.after(SLOT_MAX, release);
    return () -> {
      limit.cancel();
      release.run();
    };
  }

  private int takeUp(List<TxHead> due) throws FencedException {
    int taken = 0;
    for (TxHead head : due) {
      if (stopped) {
        return 0;
      }
      if (!isKnown(head.tx()) && awaitRoom()) {
        takeUp(head.tx());
        taken++;
      }
    }
    return taken;
  }

  /** Loads a transaction, or skips it, so that its failure does not affect the next one. */
  private void takeUp(TxId tx) throws FencedException {
    Runnable release = slot();
    boolean handed = false;
    try {
      TransactionLoader.loadDue(runtime, tx, release);
      handed = true;
    } catch (LogUnavailableException away) {
      if (aside.put(tx, away.toString(), true)) {
        LOGGER.warn("transaction not read tx={} cause={}", tx, away.toString());
      }
      // Either this transaction or the log has failed: if the next query for due transactions fails
      // too, it is the log, and the turn ends.
      var unused = runtime.log().due(runtime.epoch(), 1);
    } catch (RuntimeException | Error broken) {
      runtime.broken(tx, broken);
    } finally {
      if (!handed) {
        release.run();
      }
    }
  }
}
