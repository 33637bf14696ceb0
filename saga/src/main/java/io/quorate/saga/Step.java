package io.quorate.saga;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.Deferral;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.CallLimit;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.LogRecord;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One step of a saga: an action, and for compensatable steps a compensation. Made by {@link
 * #on(Class)}; immutable; each wither returns a copy.
 *
 * <p>An exception from an action means that its outcome is <em>unknown</em>: it may have had its
 * effect. It is retried as {@link #retry()} allows; if the outcome stays unknown, a compensatable
 * step is undone like a done one. Only {@link io.quorate.core.tx.Refusal} and the types given to
 * {@link #failOn} say that nothing happened; an exception that is {@link
 * io.quorate.core.tx.NotSent} says that nothing has happened yet.
 *
 * @param <I> the saga's input
 * @param <R> what the step returns
 */
public final class Step<I, R> {

  /**
   * Does the step's work. May block; is interrupted when its time is up, and when the saga is
   * cancelled or passes its deadline. Must be idempotent by key.
   */
  @FunctionalInterface
  public interface Action<I, R> {
    /**
     * @return the result, kept with the saga
     * @throws Exception any exception is an unknown outcome, unless it is a refusal
     */
    R run(StepContext context, I input) throws Exception;
  }

  /**
   * Undoes the step's work. {@code result} is empty when it is not known whether the action ran, or
   * when it never did: undoing nothing must succeed. Must be idempotent by key.
   */
  @FunctionalInterface
  public interface Compensation<I, R> {
    /**
     * @param result what the action returned, where that is known
     * @throws Exception any exception is an unknown outcome; it is retried
     */
    void run(StepContext context, I input, Optional<R> result) throws Exception;
  }

  /** An action or compensation without a result. */
  @FunctionalInterface
  public interface Work<I> {
    /**
     * @throws Exception any exception is an unknown outcome, unless it is a refusal
     */
    void run(StepContext context, I input) throws Exception;
  }

  /** An action that returns a {@link Verdict}, as calls to remote participants do. */
  @FunctionalInterface
  public interface Call<I> {
    /**
     * @return the participant's verdict
     * @throws Exception any exception is an unknown outcome, unless it is a refusal
     */
    Verdict run(StepContext context, I input) throws Exception;
  }

  /** A compensation that returns a {@link Verdict}. */
  @FunctionalInterface
  public interface UndoCall<I, R> {
    /**
     * @param result what the action returned, where that is known
     * @return the participant's verdict
     * @throws Exception any exception is an unknown outcome; it is retried
     */
    Verdict run(StepContext context, I input, Optional<R> result) throws Exception;
  }

  private static final Duration WAIT_MAX = Duration.ofDays(30);

  private final String name;
  private final StepKind kind;
  private final Codec<R> codec;
  private final Call<I> action;
  private final @Nullable UndoCall<I, R> compensation;
  private final StepPolicy<I> policy;

  private Step(
      String name,
      StepKind kind,
      Codec<R> codec,
      Call<I> action,
      @Nullable UndoCall<I, R> compensation,
      StepPolicy<I> policy) {
    this.name = name;
    this.kind = kind;
    this.codec = codec;
    this.action = action;
    this.compensation = compensation;
    this.policy = policy;
  }

  static <I, R> Step<I, R> create(
      String name,
      StepKind kind,
      Codec<R> codec,
      Call<I> action,
      @Nullable UndoCall<I, R> compensation) {
    requireName("step", name);
    requireNonNull(action, "action");
    return new Step<>(
        name,
        kind,
        requireNonNull(codec, "codec"),
        action,
        compensation,
        StepPolicy.defaults(kind));
  }

  static void requireName(String what, String name) {
    requireNonNull(name, "name");
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]*")
        || name.length() > BranchRef.BRANCH_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "%s: \"%s\" (expected: 1..%d letters, digits, '.', '_' or '-', a letter or digit first)"
              .formatted(what, name, BranchRef.BRANCH_LENGTH_MAX));
    }
  }

  /** Steps of a saga whose input is {@code input}. */
  public static <I> Steps<I> on(Class<I> input) {
    requireNonNull(input, "input");
    return new Steps<>();
  }

  /**
   * How often the action is tried while its outcome is unknown. Default: 3 attempts from 50 ms to 5
   * s apart; 20 of them, about a minute, for the pivot; 30 attempts from 50 ms to 30 s apart for a
   * retriable step.
   */
  public Step<I, R> retry(Retry retry) {
    requireNonNull(retry, "retry");
    return with(copy -> copy.retry = retry);
  }

  /**
   * How often the compensation is tried before it waits for an operator. Default: 30 attempts from
   * 50 ms to 30 s apart: 5 to 10 minutes if attempts fail at once, over 20 if each runs into its
   * {@link #timeout(Duration)}.
   */
  public Step<I, R> undoRetry(Retry undoRetry) {
    requireNonNull(undoRetry, "undoRetry");
    return with(copy -> copy.undoRetry = undoRetry);
  }

  /**
   * How long one attempt, of the action or the compensation, may take before it is interrupted and
   * its outcome taken as unknown. Default 30 s; positive, at most 30 days.
   */
  public Step<I, R> timeout(Duration timeout) {
    if (timeout.isZero() || timeout.isNegative() || timeout.compareTo(WAIT_MAX) > 0) {
      throw new IllegalArgumentException(
          "step %s: timeout: %s (expected: > 0, <= %s)".formatted(name, timeout, WAIT_MAX));
    }
    return with(copy -> copy.timeout = timeout);
  }

  /**
   * How long calls that were {@linkplain Verdict.Unknown#notSent not sent}, or that find an earlier
   * one {@linkplain Verdict.Unknown#inProgress in progress}, are repeated without using up an
   * attempt. The saga's deadline still applies. Afterwards an action that was never sent fails
   * without a compensation, and all other calls count as unknown outcomes. Default 1 minute; 0 to
   * 30 days.
   */
  public Step<I, R> patience(Duration patience) {
    return with(copy -> copy.patience = Deferral.requirePatience("step " + name, patience));
  }

  /**
   * A semantic lock: while a saga holds the name, no other saga of the same log starts a step with
   * the same name. Taken before the action, held until the saga ends, durable with its progress.
   * Waits up to 5 s, then the step counts as refused. For compensatable steps and the pivot: a saga
   * past its point of no return could only wait, and two such sagas could wait for each other for
   * ever.
   *
   * @param lock a pure function of the input; 1..128 characters
   */
  public Step<I, R> lock(Function<I, String> lock) {
    return lock(lock, policy.lockWait);
  }

  /**
   * As {@link #lock(Function)}, waiting at most {@code lockWait}, 30 days at most; zero refuses at
   * once.
   */
  public Step<I, R> lock(Function<I, String> lock, Duration lockWait) {
    requireNonNull(lock, "lock");
    if (lockWait.isNegative() || lockWait.compareTo(WAIT_MAX) > 0) {
      throw new IllegalArgumentException(
          "step %s: lockWait: %s (expected: >= 0, <= %s)".formatted(name, lockWait, WAIT_MAX));
    }
    return with(
        copy -> {
          copy.lock = lock;
          copy.lockWait = lockWait;
        });
  }

  /** Exceptions of the action that mean: refused, nothing happened. Subclasses count. */
  @SafeVarargs
  public final Step<I, R> failOn(Class<? extends Throwable>... refusals) {
    Set<Class<? extends Throwable>> all = new LinkedHashSet<>();
    for (Class<? extends Throwable> refusal : refusals) {
      all.add(refusal);
    }
    return with(copy -> copy.refusals = Set.copyOf(all));
  }

  /**
   * At most so many calls of this step, actions and compensations, run at a time in this process,
   * in all sagas that have it. Others wait in their order; {@link #timeout(Duration)} begins after
   * that. Default: no limit.
   *
   * @param calls at least 1
   */
  public Step<I, R> atMost(int calls) {

    return with(copy -> copy.slots = Optional.of(new CallLimit(calls)));
  }

  Optional<CallLimit> slots() {
    return policy.slots;
  }

  /** Declares that the action's results are encoded here, by the step's codec. */
  Step<I, R> encodingItsResult() {
    return with(copy -> copy.encodesResult = true);
  }

  boolean encodesResult() {
    return policy.encodesResult;
  }

  private Step<I, R> with(Consumer<StepPolicy<I>> change) {
    StepPolicy<I> changed = policy.copy(policy.lock);
    change.accept(changed);
    return new Step<>(name, kind, codec, action, compensation, changed);
  }

  /** The same work under another name and for another saga's input; used for nested sagas. */
  <P> Step<P, R> adapted(String prefix, Nesting<P, I> nesting) {
    String adaptedName = prefix + Nesting.SEPARATOR + name;
    if (adaptedName.length() > BranchRef.BRANCH_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "step: \"%s\" (%d characters with its nesting; expected: <= %d)"
              .formatted(adaptedName, adaptedName.length(), BranchRef.BRANCH_LENGTH_MAX));
    }
    Function<I, String> lock = policy.lock;
    if (lock != null) {
      throw new IllegalArgumentException(
          "step %s: a lock in a nested saga (expected: the lock on a step of the outer saga)"
              .formatted(adaptedName));
    }
    UndoCall<I, R> undo = compensation;
    return new Step<>(
        adaptedName,
        kind,
        codec,
        (c, outer) -> action.run(nesting.inside(c), nesting.input(c, outer)),
        undo == null
            ? null
            : (c, outer, result) -> undo.run(nesting.inside(c), nesting.input(c, outer), result),
        policy.copy(null));
  }

  /** The step's name in the log, unique within a saga. */
  public String name() {
    return name;
  }

  /** Whether it can be undone once it has run. */
  public StepKind kind() {
    return kind;
  }

  /** The durable form of the result. */
  public Codec<R> codec() {
    return codec;
  }

  /** See {@link #retry(Retry)}. */
  public Retry retry() {
    return policy.retry;
  }

  /** See {@link #undoRetry(Retry)}. */
  public Retry undoRetry() {
    return policy.undoRetry;
  }

  /** See {@link #timeout(Duration)}. */
  public Duration timeout() {
    return policy.timeout;
  }

  /** See {@link #patience(Duration)}. */
  public Duration patience() {
    return policy.patience;
  }

  /** See {@link #lock(Function, Duration)}. */
  public Duration lockWait() {
    return policy.lockWait;
  }

  /**
   * The name this step locks for {@code input}; empty for a step without lock.
   *
   * @throws IllegalArgumentException when its function gives none that can be locked; names the
   *     step
   */
  public Optional<String> lockFor(I input) {
    Function<I, String> lock = policy.lock;
    if (lock == null) {
      return Optional.empty();
    }
    @Nullable String lockName;
    try {
      lockName = lock.apply(input);
    } catch (RuntimeException thrown) {
      throw new IllegalArgumentException("step %s: lock: %s".formatted(name, thrown), thrown);
    }
    if (lockName == null || lockName.isEmpty() || lockName.length() > LogRecord.LOCK_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "step %s: lock: %s (expected: 1..%d characters)"
              .formatted(
                  name,
                  lockName == null ? "null" : lockName.length() + " characters",
                  LogRecord.LOCK_LENGTH_MAX));
    }
    return Optional.of(lockName);
  }

  /** Whether the step takes a lock. */
  public boolean locks() {
    return policy.lock != null;
  }

  /** Decodes a stored result. A step that no longer returns anything ignores it. */
  Optional<R> decode(byte[] result) {
    return codec == Codec.nothing() ? Optional.empty() : Optional.ofNullable(codec.decode(result));
  }

  Verdict act(StepContext context, I input) throws Exception {
    return action.run(context, input);
  }

  Verdict undo(StepContext context, I input, Optional<R> result) throws Exception {
    UndoCall<I, R> undo = compensation;
    if (undo == null) {
      throw new IllegalStateException("step " + name + " is " + kind + " and cannot be undone");
    }
    return undo.run(context, input, result);
  }

  boolean refuses(Throwable thrown) {
    return policy.refusals.stream().anyMatch(type -> type.isInstance(thrown));
  }

  @Override
  public String toString() {
    return name + " (" + kind.name().toLowerCase(java.util.Locale.ROOT) + ")";
  }
}
