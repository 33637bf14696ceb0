package io.quorate.core.tx.runtime;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.machine.TxObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * How a coordinator runs. Immutable; start from {@link #defaults()}. No duration is longer than
 * {@link #DURATION_MAX}; use that for "no limit".
 *
 * @param owner the name under which this process holds the log; 1..128 printable characters without
 *     space. Default: {@code pid@host#} and eight hexadecimal digits, drawn once for each JVM; see
 *     {@link #withOwner}
 * @param lease how long other processes wait for the log after this one dies, where they share its
 *     storage; 1 s or more. Default 10 s. Shorter recovers sooner and renews more often
 * @param acquireWait how long opening waits for another owner's lease to run out; zero fails at
 *     once. Default 30 s
 * @param pollInterval how often the log is asked for transactions that are due: the longest delay
 *     until a start that another process wrote in a local transaction is found. 1 ms..1 min.
 *     Default 200 ms
 * @param recoveriesMax how many recovered transactions may have calls out at once; one that takes
 *     longer than 500 ms stops counting. 1 to {@value #RECOVERIES_MAX}. Default 64
 * @param liveMax how many transactions may be in flight in memory; further starts are rejected, and
 *     recovery waits. 1 or more. Default 100 000, a few KiB each beside their payloads
 * @param putAsideAfter a transaction that waits longer than this before its next attempt is dropped
 *     from memory and read again when due; 0 or more. Default 2 s
 * @param callGrace how long an interrupted call may take to end before its outcome is taken as
 *     unknown all the same; 0 or more. Default 1 s
 * @param closeWait how long {@code close} waits for calls that are out; no call begins after half
 *     of it. 0 or more. Default 10 s
 * @param observers receive every event of a transaction; a {@link CallScope} also sets a context
 *     around participants' code
 * @param listeners receive every change of the coordinator's own state
 */
public record RuntimeConfig(
    String owner,
    Duration lease,
    Duration acquireWait,
    Duration pollInterval,
    int recoveriesMax,
    int liveMax,
    Duration putAsideAfter,
    Duration callGrace,
    Duration closeWait,
    List<TxObserver> observers,
    List<CoordinatorListener> listeners) {

  /** The longest duration of each kind: ten years. */
  public static final Duration DURATION_MAX = Duration.ofDays(3650);

  /** The largest {@link #recoveriesMax}. */
  public static final int RECOVERIES_MAX = 1_000_000;

  private static final RuntimeConfig DEFAULTS =
      new RuntimeConfig(
          DefaultOwner.ofThisJvm(),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30),
          Duration.ofMillis(200),
          64,
          100_000,
          Duration.ofSeconds(2),
          Duration.ofSeconds(1),
          Duration.ofSeconds(10),
          List.of(),
          List.of());

  public RuntimeConfig {
    new Epoch(owner, 0);
    within("lease", lease, Duration.ofSeconds(1), DURATION_MAX);
    within("acquireWait", acquireWait, Duration.ZERO, DURATION_MAX);
    within("pollInterval", pollInterval, Duration.ofMillis(1), Duration.ofMinutes(1));
    within("recoveriesMax", recoveriesMax, RECOVERIES_MAX);
    within("liveMax", liveMax, Integer.MAX_VALUE);
    within("putAsideAfter", putAsideAfter, Duration.ZERO, DURATION_MAX);
    within("callGrace", callGrace, Duration.ZERO, DURATION_MAX);
    within("closeWait", closeWait, Duration.ZERO, DURATION_MAX);
    observers = List.copyOf(observers);
    listeners = List.copyOf(listeners);
  }

  private static void within(String field, Duration value, Duration least, Duration most) {
    requireNonNull(value, field);
    if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
      throw new IllegalArgumentException(
          "%s: %s (expected: %s..%s)".formatted(field, value, least, most));
    }
  }

  private static void within(String field, int value, int most) {
    if (value < 1 || value > most) {
      throw new IllegalArgumentException("%s: %d (expected: 1..%d)".formatted(field, value, most));
    }
  }

  /** The defaults named at each field. */
  public static RuntimeConfig defaults() {
    return DEFAULTS;
  }

  /**
   * With another {@link #owner}.
   *
   * <p>A process with the same {@code owner} takes over immediately. So a name that stays the same
   * over restarts, such as {@code "orders"}, lets a service of which only one instance ever runs
   * continue at once after a crash. With the default, which is new for each process, it first waits
   * until its former lease runs out: at most {@link #lease}, and no wait after a {@code close}.
   * Never give one name to two processes that run at the same time: each would take the log from
   * the other.
   */
  public RuntimeConfig withOwner(String value) {
    return with(copy -> copy.owner = value);
  }

  /** With another {@link #lease}. */
  public RuntimeConfig withLease(Duration value) {
    return with(copy -> copy.lease = value);
  }

  /** With another {@link #acquireWait}. */
  public RuntimeConfig withAcquireWait(Duration value) {
    return with(copy -> copy.acquireWait = value);
  }

  /** With another {@link #pollInterval}. */
  public RuntimeConfig withPollInterval(Duration value) {
    return with(copy -> copy.pollInterval = value);
  }

  /** With another {@link #recoveriesMax}. */
  public RuntimeConfig withRecoveriesMax(int value) {
    return with(copy -> copy.recoveriesMax = value);
  }

  /** With another {@link #liveMax}. */
  public RuntimeConfig withLiveMax(int value) {
    return with(copy -> copy.liveMax = value);
  }

  /** With another {@link #putAsideAfter}. */
  public RuntimeConfig withPutAsideAfter(Duration value) {
    return with(copy -> copy.putAsideAfter = value);
  }

  /** With another {@link #callGrace}. */
  public RuntimeConfig withCallGrace(Duration value) {
    return with(copy -> copy.callGrace = value);
  }

  /** With another {@link #closeWait}. */
  public RuntimeConfig withCloseWait(Duration value) {
    return with(copy -> copy.closeWait = value);
  }

  /** With one more observer; see {@link CallScope} for one that does more than look. */
  public RuntimeConfig observedBy(TxObserver observer) {
    List<TxObserver> more = new ArrayList<>(observers);
    more.add(requireNonNull(observer, "observer"));
    return with(copy -> copy.observers = more);
  }

  /** With one more listener. */
  public RuntimeConfig watchedBy(CoordinatorListener listener) {
    List<CoordinatorListener> more = new ArrayList<>(listeners);
    more.add(requireNonNull(listener, "listener"));
    return with(copy -> copy.listeners = more);
  }

  private RuntimeConfig with(Consumer<Builder> change) {
    Builder copy = new Builder(this);
    change.accept(copy);
    return copy.build();
  }

  private static final class Builder {
    String owner;
    Duration lease;
    Duration acquireWait;
    Duration pollInterval;
    int recoveriesMax;
    int liveMax;
    Duration putAsideAfter;
    Duration callGrace;
    Duration closeWait;
    List<TxObserver> observers;
    List<CoordinatorListener> listeners;

    Builder(RuntimeConfig from) {
      owner = from.owner;
      lease = from.lease;
      acquireWait = from.acquireWait;
      pollInterval = from.pollInterval;
      recoveriesMax = from.recoveriesMax;
      liveMax = from.liveMax;
      putAsideAfter = from.putAsideAfter;
      callGrace = from.callGrace;
      closeWait = from.closeWait;
      observers = from.observers;
      listeners = from.listeners;
    }

    RuntimeConfig build() {
      return new RuntimeConfig(
          owner,
          lease,
          acquireWait,
          pollInterval,
          recoveriesMax,
          liveMax,
          putAsideAfter,
          callGrace,
          closeWait,
          observers,
          listeners);
    }
  }
}
