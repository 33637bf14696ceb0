package io.quorate.testkit.crash;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.testkit.log.LogHome;
import io.quorate.testkit.sim.SimTransactionLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Crash-point testing for transaction protocols: crashes the coordinator at every possible point
 * and checks that the protocol recovers correctly.
 *
 * <pre>{@code
 * @Test
 * void placing_an_order_survives_every_crash() {
 *   CrashPoints.of(placeOrder.protocol(), placeOrder.input().encode(order)).exhaust();
 * }
 * }</pre>
 *
 * <p>Each run executes one or more transactions from start to finish in the production coordinator
 * runtime, on a single thread with a simulated log, clock and network. A {@link Fault} may be
 * injected before and after each append and at each message. Once the fault limits are reached, the
 * run must terminate. The {@link Invariants} are checked throughout. {@link #exhaust} explores
 * every run within the limits, {@link #sample} explores a seeded random sample, and {@link #replay}
 * repeats one run.
 *
 * <p>By default the participants are stubs that count their effects and, like a database barrier,
 * keep one row per branch. {@link #performing} runs the protocol's own step code behind that
 * barrier, and {@link #performingUnguarded} runs it without one.
 *
 * <p>A saga's signals arrive early, during their wait, twice, too late or never. Its request steps
 * get their replies early, twice, late or never. A condition that reads the results of calls needs
 * {@link #performing}, because stubs return placeholders.
 *
 * <p>Instances are immutable; each option returns a modified copy. An instance that runs your own
 * step code must not be used by several threads concurrently.
 */
public final class CrashPoints {

  /** The default for {@link #crashesMax}: {@value}. */
  public static final int CRASHES_MAX = 2;

  /** The default for {@link #turnsMax}: {@value}. */
  public static final int TURNS_MAX = 1;

  /** The default for {@link #mishapsMax}: {@value}. */
  public static final int MISHAPS_MAX = 1;

  /** The default for {@link #faultsMax}: {@value}. */
  public static final int FAULTS_MAX = 2;

  /** The default for {@link #runsMax}: {@value}. */
  public static final int RUNS_MAX = 5_000_000;

  private static final Set<String> TWO_PHASE_FAMILIES = Set.of("tcc", "twopc");

  private final TransactionProtocol<?> protocol;
  private final Settings settings;

  private CrashPoints(TransactionProtocol<?> protocol, Settings settings) {
    this.protocol = protocol;
    this.settings = settings;
  }

  /**
   * Creates a test of one transaction of {@code protocol}, with the default limits.
   *
   * @param input the encoded input, in the form that the protocol's {@code begin} accepts
   */
  public static CrashPoints of(TransactionProtocol<?> protocol, byte[] input) {
    requireNonNull(protocol, "protocol");
    requireNonNull(input, "input");
    Settings settings =
        new Settings(
            List.of(input),
            TWO_PHASE_FAMILIES.contains(protocol.id().family()),
            EnumSet.allOf(Fault.class),
            new Budget.Limits(CRASHES_MAX, TURNS_MAX, MISHAPS_MAX, FAULTS_MAX),
            RUNS_MAX,
            Settings.Work.STUBS,
            () -> new OneRowBarrier(true),
            false,
            clock -> SimLogHandle.on(SimTransactionLog.on(clock), log -> log),
            false,
            Map.of());
    return new CrashPoints(protocol, settings);
  }

  /** Adds a concurrent transaction with the given encoded input, on the same log. */
  public CrashPoints and(byte[] input) {
    List<byte[]> inputs = new ArrayList<>(settings.inputs());
    inputs.add(requireNonNull(input, "input"));
    return with(settings.inputs(List.copyOf(inputs)));
  }

  /**
   * Sets the encoded value of the signal for a saga's {@code await} step, or of the successful
   * reply to its {@code request} step. The default has no bytes, which is enough unless code reads
   * it.
   */
  public CrashPoints receiving(String step, byte[] value) {
    Map<String, byte[]> values = new HashMap<>(settings.values());
    values.put(requireNonNull(step, "step"), requireNonNull(value, "value").clone());
    return with(settings.values(Map.copyOf(values)));
  }

  /**
   * Sets whether TRY only reserves and CONFIRM makes the reservation final, which determines
   * whether {@code INV-tx-A} (atomicity) or {@code INV-tx-H} (saga order) applies. The default is
   * true for the protocol families {@code tcc} and {@code twopc}, and false otherwise.
   */
  public CrashPoints twoPhase(boolean twoPhase) {
    return with(settings.twoPhase(twoPhase));
  }

  /**
   * Sets the maximum number of coordinator crashes and pauses per run. The default is {@value
   * #CRASHES_MAX}; the value must not be negative.
   */
  public CrashPoints crashesMax(int crashesMax) {
    return with(settings.limits(settings.limits().crashes(requireCount("crashesMax", crashesMax))));
  }

  /**
   * Sets the maximum number of refusals and cancellations per run. The default is {@value
   * #TURNS_MAX}; the value must not be negative.
   */
  public CrashPoints turnsMax(int turnsMax) {
    return with(settings.limits(settings.limits().aborts(requireCount("turnsMax", turnsMax))));
  }

  /**
   * Sets the maximum number of other faults per run, such as lost or delayed messages. The default
   * is {@value #MISHAPS_MAX}; the value must not be negative.
   */
  public CrashPoints mishapsMax(int mishapsMax) {
    return with(
        settings.limits(settings.limits().transientFaults(requireCount("mishapsMax", mishapsMax))));
  }

  /**
   * Sets the maximum number of faults of all kinds per run; the value must not be negative. The
   * default, {@value #FAULTS_MAX}, covers two crashes and every pair of faults of different kinds.
   * A third fault multiplies the number of runs by about thirty for three sequential steps, and by
   * more than a hundred for three parallel steps.
   */
  public CrashPoints faultsMax(int faultsMax) {
    return with(settings.limits(settings.limits().total(requireCount("faultsMax", faultsMax))));
  }

  private static int requireCount(String field, int count) {
    Require.atLeast(field, count, 0);
    return count;
  }

  /** Restricts fault injection to the given faults. By default all faults are injected. */
  public CrashPoints only(Collection<Fault> faults) {
    return with(settings.faults(Set.copyOf(faults)));
  }

  /** Excludes the given faults from fault injection. */
  public CrashPoints without(Fault... faults) {
    Set<Fault> left = new LinkedHashSet<>(settings.faults());
    left.removeAll(Arrays.asList(faults));
    return only(left);
  }

  /**
   * Sets the number of runs beyond which {@link #exhaust} throws. The default is {@value
   * #RUNS_MAX}; the value must be at least 1.
   */
  public CrashPoints runsMax(int runsMax) {
    Require.atLeast("runsMax", runsMax, 1);
    return with(settings.runsMax(runsMax));
  }

  /**
   * Simulates participants that roll back a refusal like any other failure and keep no record of
   * it, so that a late duplicate of the call may still succeed. By default they remember refusals,
   * as a {@link io.quorate.core.tx.barrier.Barrier} does. A protocol tolerates such participants if
   * it also cancels branches that refused; a step that cannot be compensated needs participants
   * that remember.
   */
  public CrashPoints forgettingRefusals() {
    return with(settings.participants(() -> new OneRowBarrier(false)));
  }

  /**
   * Simulates participants that query the transaction's outcome when they have held a reservation
   * for too long, and cancel it themselves if the log has no record of the transaction. Use this
   * for protocols that call participants before the transaction is durable in the log.
   */
  public CrashPoints inquiring() {
    return with(settings.inquiring(true));
  }

  /**
   * Runs the protocol's own step code ({@link TransactionProtocol#perform}) at the participants,
   * behind a simulated barrier that lets each phase take effect once. The barrier is assumed to
   * share a local transaction with the code, so code that does not return Ok must have had no
   * effect.
   *
   * @param reset restores the initial state of the code's resources; called before each of many
   *     thousands of runs
   * @param check verifies those resources at the end of a run, and throws an {@link AssertionError}
   *     if they are wrong
   */
  public CrashPoints performing(Runnable reset, Runnable check) {
    return with(settings.work(work(true, reset, check)));
  }

  /**
   * Runs the protocol's own step code like {@link #performing}, but without a barrier. The code
   * receives every duplicate, late call and call from a stale epoch, so it must be idempotent by
   * key and must refuse an action that arrives after its compensation. Participants are not checked
   * for fencing ({@code INV-tx-I}).
   */
  public CrashPoints performingUnguarded(Runnable reset, Runnable check) {
    return with(
        settings
            .work(work(false, reset, check))
            .participants(() -> (call, business) -> business.get()));
  }

  /**
   * Uses real logs from {@code home}, backed for example by files, a database or a Raft group,
   * instead of a simulated log. Every record is fsynced, so the loss of {@code LAZY} records is
   * explored only on the simulated log. Each run pays the cost of real I/O, which makes this
   * practical only with few faults.
   *
   * @param home reused for successive runs, and not closed
   */
  public CrashPoints on(LogHome home) {
    requireNonNull(home, "home");
    CrashPoints there = with(settings.logs(clock -> RealLogHandle.in(home)));
    return home.manyOpen() ? there : there.without(Fault.PAUSE);
  }

  private static Settings.Work work(boolean guarded, Runnable reset, Runnable check) {
    return new Settings.Work(
        true, guarded, requireNonNull(reset, "reset"), requireNonNull(check, "check"));
  }

  /** Returns a copy with other settings. Tests use it to substitute participants or logs. */
  CrashPoints with(Settings changed) {
    return new CrashPoints(protocol, changed);
  }

  Settings settings() {
    return settings;
  }

  TransactionProtocol<?> protocol() {
    return protocol;
  }

  /**
   * Explores every run within the limits, starting with those that have the fewest faults.
   *
   * @return statistics of the exploration
   * @throws CrashViolation if an invariant is violated; describes a run with the fewest possible
   *     faults
   * @throws IllegalStateException if there are more runs than {@link #runsMax} allows
   * @throws NotDeterministicException if the same choices produce different runs
   */
  public CrashReport exhaust() {
    return explorer(protocol, settings).exhaust(Ticker.system());
  }

  /**
   * Executes one random run within the limits for each seed from 1 to {@code seeds}. Use this for
   * transactions that are too large to explore exhaustively. The same seeds always produce the same
   * runs.
   *
   * @param seeds the number of seeds, at least 1
   * @throws CrashViolation if an invariant is violated; the run is shrunk to fewer faults where
   *     possible
   */
  public CrashReport sample(int seeds) {
    Require.atLeast("seeds", seeds, 1);
    return explorer(protocol, settings).sample(seeds, Ticker.system());
  }

  /**
   * Repeats the run that a replay string describes.
   *
   * @param script a replay string from {@link CrashViolation#replay}
   * @return the trace of the run, if all invariants hold
   * @throws CrashViolation if an invariant is violated
   * @throws IllegalArgumentException if the string is malformed, or belongs to another protocol or
   *     input
   */
  public CrashTrace replay(String script) {
    return explorer(protocol, settings).replay(Script.parse(script));
  }

  private static <S> Explorer<S> explorer(TransactionProtocol<S> protocol, Settings settings) {
    return new Explorer<>(protocol, settings);
  }
}
