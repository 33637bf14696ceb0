package io.quorate.testkit.crash;

import io.quorate.core.internal.tx.protocol.MessageModel;
import io.quorate.core.internal.tx.protocol.SignalTarget;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.testkit.sim.SimTrace;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes one simulated run. It injects the faults that its {@link Choices} select, and continues
 * until no event is left. Throws {@link Violated} if an invariant does not hold. Not thread-safe.
 *
 * <p><em>Volatile</em> appends are those that are not yet durable.
 */
final class Run<S> {

  /** The number of transitions and messages after which a run is considered non-terminating. */
  static final int STEPS_MAX = 5_000;

  private static final Duration OUTAGE = Duration.ofMillis(1);

  private final TransactionProtocol<S> protocol;
  private final Settings settings;
  private final Choices choices;
  private final Budget budget;
  private final Statistics statistics;
  private final SimWorld world;
  private final Monitor monitor;
  private final Network<S> network;
  private final @Nullable Messages<S> messages;
  private final String prefix;
  private final ArrayDeque<Integer> submissions = new ArrayDeque<>();
  private final int[] candidates = new int[1 + Fault.values().length];
  private int candidateCount;
  private int steps;
  private @Nullable Throwable failure;
  private boolean isPruned;
  private SimProcess<S> coordinator;

  Run(
      TransactionProtocol<S> protocol,
      Settings settings,
      Choices choices,
      SimTrace trace,
      Statistics statistics) {
    this.messages = modelOf(protocol).map(model -> new Messages<>(this, model)).orElse(null);
    this.protocol = messages == null ? protocol : messages.protocol();
    this.settings = settings;
    this.choices = choices;
    this.budget = new Budget(settings.limits());
    this.statistics = statistics;
    this.world = new SimWorld(0, trace);
    this.monitor = new Monitor(settings);
    this.network = new Network<>(this, settings.participants().get());
    LogHandle first = settings.logs().apply(world.clock());
    this.prefix = first.prefix();
    this.coordinator = new SimProcess<>(this, first);
  }

  @SuppressWarnings("unchecked") // A protocol implements both interfaces for the same state.
  private static <S> Optional<MessageModel<S>> modelOf(TransactionProtocol<S> protocol) {
    return protocol instanceof SignalTarget<?> target
        ? ((SignalTarget<S>) target).simulation()
        : Optional.empty();
  }

  /**
   * Returns the transaction's status as the protocol reports it, which the invariants compare with
   * the participants' effects.
   */
  Standing observe(TxId tx, S state) {
    Standing standing = protocol.standing(state);
    return messages == null ? standing : messages.observe(tx, state, standing);
  }

  /** Returns the senders of replies if this call is a request, and otherwise {@code null}. */
  @Nullable Messages<S> messagesFor(SentCall<S> sent) {
    return messages != null && messages.isRequest(sent.call().ref()) ? messages : null;
  }

  /** Plays the run to its end. */
  void play() {
    try {
      playToEnd();
    } finally {
      coordinator.handle().end();
    }
  }

  private void playToEnd() {
    choices.restart();
    settings.work().reset().run();
    for (int i = 0; i < settings.inputs().size(); i++) {
      submissions.add(i);
    }
    guard(() -> {
      while (!isPruned && !hasFailed() && runNextEvent()) {}
    });
    if (failure instanceof RuntimeException exception) {
      throw exception;
    }
    if (failure instanceof Error error) {
      throw error;
    }
    if (isPruned) {
      return;
    }
    network.deliverLateCalls();
    if (settings.inquiring()) {
      inquire();
    }
    conclude();
  }

  /**
   * Ends the run with its first failure. The failure is stored because the runtime catches whatever
   * is thrown through it.
   */
  void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  boolean hasFailed() {
    return failure != null;
  }

  /** Runs an action, and passes its exception to {@link #fail}. */
  void guard(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | Error failed) {
      fail(failed);
    }
  }

  /** Executes one event, or returns false if none is left. */
  private boolean runNextEvent() {
    if (messages != null && messages.deliverNext(coordinator)) {
      return true;
    }
    int starts = submissions.isEmpty() ? 0 : 1;
    if (starts + network.inFlight() == 0) {
      return world.step();
    }
    int next = chooseDelivery(starts + network.inFlight());
    if (next < network.inFlight()) {
      network.deliver(next);
    } else {
      int submission = submissions.remove();
      coordinator.begin(txId(submission), settings.inputs().get(submission));
    }
    return true;
  }

  private TxId txId(int submission) {
    return new TxId(prefix + (submission + 1));
  }

  /** Lets participants cancel their reservations for transactions that are not in the log. */
  private void inquire() {
    for (int i = 0; i < settings.inputs().size(); i++) {
      TxFacts facts = monitor.tx(txId(i));
      if (coordinator.handle().log().head(facts.tx()).isEmpty()) {
        for (BranchFacts branch : List.copyOf(facts.branches())) {
          if (branch.isReserved()) {
            network.cancelAfterInquiry(facts.tx(), branch.name(), coordinator.epoch());
          }
        }
      }
    }
  }

  private void conclude() {
    for (int i = 0; i < settings.inputs().size(); i++) {
      TxFacts facts = monitor.tx(txId(i));
      facts.end(end(facts.tx()));
      statistics.ended(facts.end());
    }
    monitor.onRunEnd();
    try {
      settings.work().check().run();
    } catch (AssertionError failed) {
      throw new Violated(Invariants.CHECK, String.valueOf(failed.getMessage()));
    }
  }

  private TxFacts.End end(TxId tx) {
    Set<String> locks = coordinator.handle().locks(tx);
    List<LogRecord> history = coordinator.handle().log().read(tx);
    TxHead head = coordinator.handle().log().head(tx).orElse(null);
    return new TxFacts.End(head, history.isEmpty() ? null : outcome(tx, history), locks);
  }

  private Outcome<byte[]> outcome(TxId tx, List<LogRecord> history) {
    Recovery recovery = new Recovery(history, coordinator.epoch(), now(), false);
    try {
      S state = protocol.recover(recovery, Map.of()).next();
      if (messages != null) {
        messages.requireRecorded(tx, state);
        monitor.tx(tx).plan(observe(tx, state).branches());
      }
      return protocol.standing(state).outcome();
    } catch (UnreadableHistoryException unreadable) {
      throw stuck(tx, "cannot be read: " + unreadable.getMessage());
    }
  }

  /** The choice point before an append. Returns the fault to inject, if any. */
  @Nullable Fault faultBeforeAppend(long crashPoint) {
    clearCandidates();
    addCandidate(Fault.CRASH);
    addCandidate(Fault.PAUSE);
    addCandidate(Fault.LOG_AWAY_WRITTEN);
    addCandidate(Fault.LOG_AWAY_LOST);
    Fault fault = chooseFault();
    if (fault != null) {
      statistics.injectedAt(fault, crashPoint);
    }
    return fault;
  }

  /** The choice point after the runtime has performed the effects of a transition. */
  void afterTransition(SimProcess<S> process, TxId tx, long crashPoint) {
    clearCandidates();
    addCandidate(Fault.CRASH);
    if (process.stepped().isLive(tx)) {
      addCandidate(Fault.CANCEL);
      addCandidate(Fault.SPURIOUS_TICK);
    }
    Fault fault = chooseFault();
    switch (fault) {
      case null -> {}
      case CRASH -> {
        statistics.injectedAt(fault, ~crashPoint);
        crash(process, "with all effects under way");
      }
      case CANCEL -> process.cancel(tx);
      case SPURIOUS_TICK -> process.stepped().tick(tx);
      default -> throw new IllegalStateException("fault " + fault + " was not offered");
    }
  }

  boolean choosesEviction() {
    clearCandidates();
    addCandidate(Fault.PUT_ASIDE);
    return chooseFault() != null;
  }

  /** Crashes a coordinator, chooses how many volatile appends survive, and starts its successor. */
  void crash(SimProcess<S> process, String when) {
    int volatileAppends = process.handle().volatileAppends();
    int kept = chooseAlternative(volatileAppends + 1);
    note(process.name(), "CRASH", kept, () -> when + lost(volatileAppends, kept));
    replace(process, process.handle().crash(kept));
  }

  /**
   * Pauses a coordinator just before an append, while another acquires a newer epoch. The paused
   * one then appends before its successor has written anything, so its sequence number is still
   * valid and only fencing can reject it. From there the run would equal one with a crash at this
   * point, so it is not explored further.
   */
  void pause(SimProcess<S> process, String when) {
    note(process.name(), "PAUSE", 0, () -> when);
    LogHandle next = process.handle().pause();
    process.kill();
    world.advance(OUTAGE);
    coordinator = new SimProcess<>(this, next);
    isPruned = true;
  }

  private static String lost(int volatileAppends, int kept) {
    return volatileAppends == 0
        ? ""
        : "; %d of %d volatile appends survive".formatted(kept, volatileAppends);
  }

  private void replace(SimProcess<S> process, LogHandle next) {
    Instant lastTimer = process.port().lastTimer();
    process.kill();
    monitor.crashed();
    boolean isLong = lastTimer != null && lastTimer.isAfter(now()) && chooseAlternative(2) == 1;
    world.advance(
        isLong && lastTimer != null ? Duration.between(now(), lastTimer).plus(OUTAGE) : OUTAGE);
    coordinator = new SimProcess<>(this, next);
    coordinator.takeOver();
  }

  /** Clears the list of candidate faults for the next choice point. */
  void clearCandidates() {
    candidates[0] = 0;
    candidateCount = 1;
  }

  /** Adds a candidate fault, if it is enabled and within the budget. */
  void addCandidate(Fault fault) {
    if (budget.allows(fault) && settings.faults().contains(fault)) {
      candidates[candidateCount++] = fault.code();
    }
  }

  /**
   * Chooses one of the candidate faults and charges it to the budget, or returns null for no fault.
   */
  @Nullable Fault chooseFault() {
    int code = choices.fault(candidates, candidateCount);
    if (code == 0) {
      return null;
    }
    Fault fault = FAULTS[code - 1];
    budget.spend(fault);
    statistics.injected(fault);
    return fault;
  }

  private static final Fault[] FAULTS = Fault.values();

  /**
   * Chooses the call to deliver next. Once the fault budget is spent, it is always the first,
   * because runs with fewer faults already explore the other orders.
   */
  private int chooseDelivery(int calls) {
    return budget.isSpent() ? choices.chooseAlternative(1) : choices.chooseAlternative(calls);
  }

  /** Chooses among alternatives that are not faults. */
  int chooseAlternative(int alternatives) {
    return choices.chooseAlternative(alternatives);
  }

  void countStep(TxId tx) {
    steps++;
    if (steps > STEPS_MAX) {
      throw stuck(tx, "does not finish within " + STEPS_MAX + " steps");
    }
  }

  Violated stuck(TxId tx, String what) {
    return new Violated(Invariants.LIVENESS, "transaction " + tx + " " + what);
  }

  void note(String actor, String kind, long key, Supplier<String> text) {
    world.note(actor, kind, key, text);
  }

  Instant now() {
    return world.now();
  }

  TransactionProtocol<S> protocol() {
    return protocol;
  }

  Settings settings() {
    return settings;
  }

  SimWorld world() {
    return world;
  }

  Monitor monitor() {
    return monitor;
  }

  Network<S> network() {
    return network;
  }
}
