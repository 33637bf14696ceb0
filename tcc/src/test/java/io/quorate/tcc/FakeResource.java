package io.quorate.tcc;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.commitment.Terms;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent in-memory participant that responds with a fixed price. Tests can make its calls
 * refuse, fail or block.
 */
final class FakeResource implements Resource<String, Long> {
  private static final Retry SOON = Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(5));

  /** Three attempts to reserve, and four to deliver the decision. */
  static final Terms QUICK = new Terms(Duration.ofSeconds(30), SOON.attempts(3), SOON.attempts(4));

  private final Participant<String, Long> participant;
  private final long price;
  private final Set<String> held = ConcurrentHashMap.newKeySet();
  private final Set<String> cancelled = ConcurrentHashMap.newKeySet();
  private final Set<String> confirmed = new ConcurrentSkipListSet<>();
  private final List<Phase> calls = new CopyOnWriteArrayList<>();
  private volatile @Nullable Function<TccCall<Long>, @Nullable Exception> failure;

  private FakeResource(String name, long price) {
    this.price = price;
    this.participant = Participant.named(name, String.class, Long.class).local(this).on(QUICK);
  }

  static FakeResource named(String name, long price) {
    return new FakeResource(name, price);
  }

  Participant<String, Long> participant() {
    return participant;
  }

  Reservation<Long> with(String what) {
    return participant.with(what);
  }

  /** Makes every subsequent try throw the given exception. */
  void refuses(Exception refusal) {
    failure = call -> call.branch().phase() == Phase.TRY ? refusal : null;
  }

  /**
   * Sets a hook that runs before each call. It may block, or return an exception for the call to
   * throw.
   */
  void beforeEachCall(Function<TccCall<Long>, @Nullable Exception> what) {
    failure = what;
  }

  private void enter(TccCall<Long> call) throws Exception {
    calls.add(call.branch().phase());
    Function<TccCall<Long>, @Nullable Exception> beforeEachCall = failure;
    Exception thrown = beforeEachCall == null ? null : beforeEachCall.apply(call);
    if (thrown != null) {
      throw thrown;
    }
  }

  private static String key(TccCall<Long> call) {
    return call.tx() + "#" + call.branch().branch();
  }

  @Override
  public Long reserve(TccCall<Long> call, String what) throws Exception {
    enter(call);
    if (cancelled.contains(key(call))) {
      throw new Refusal("cancelled before");
    }
    held.add(key(call));
    return price;
  }

  @Override
  public void confirm(TccCall<Long> call, String what) throws Exception {
    enter(call);
    if (held.remove(key(call))) {
      confirmed.add(key(call));
    }
  }

  @Override
  public void cancel(TccCall<Long> call, String what) throws Exception {
    enter(call);
    held.remove(key(call));
    cancelled.add(key(call));
  }

  /** Clears the record of cancels, to simulate a service that accepts a try after its cancel. */
  void clearCancelled() {
    cancelled.clear();
  }

  /** Returns the reservations that are neither confirmed nor cancelled. */
  Set<String> held() {
    return Set.copyOf(held);
  }

  Set<String> confirmed() {
    return new TreeSet<>(confirmed);
  }

  Set<String> cancelled() {
    return new TreeSet<>(cancelled);
  }

  /** Returns the phases of all calls received, including duplicates. */
  List<Phase> calls() {
    return List.copyOf(calls);
  }
}
