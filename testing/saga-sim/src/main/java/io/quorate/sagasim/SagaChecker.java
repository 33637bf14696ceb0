package io.quorate.sagasim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.call.Failure;
import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.internal.tx.console.Timeline.State;
import io.quorate.core.internal.tx.console.TimelineEvent;
import io.quorate.core.internal.tx.console.TimelineEvent.EventType;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.saga.Durability;
import io.quorate.saga.SagaTimeline;
import io.quorate.sagasim.log.SimDatabase;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the committed history of one saga with what its client and its participants saw. */
final class SagaChecker {
  /**
   * One attempt to send a signal. {@code losses} counts the failovers that had lost records of the
   * saga before the attempt.
   */
  record Signal(String step, Payload value, int losses) {}

  /**
   * The deadline for delivering an accepted signal. It allows several redeliveries, and is far
   * shorter than the longest signal timeout.
   */
  private static final Duration DELIVERY_MAX = Duration.ofSeconds(60);

  private static final Timeline EMPTY =
      new Timeline(0, State.IDLE, "", false, List.of(), List.of());

  final TxId tx;
  final String items;
  final SagaEffects effects;

  /** Whether an operator repairs this saga, so that it cannot stay parked. */
  final boolean hasOperator;

  private final EventLoop events;
  private final Scenario scenario;
  private final SimDatabase database;
  private final SimBarrier barrier;
  private final Map<Signal, Instant> accepted = new LinkedHashMap<>();
  private final List<Signal> sent = new ArrayList<>();
  private final List<Signal> refused = new ArrayList<>();
  private final Set<State> reported = EnumSet.noneOf(State.class);
  private boolean wasDoneWithStaleClock;

  /** The items whose action or compensation was sent, whether or not it arrived. */
  private final Set<String> begunItems = new TreeSet<>();

  private final Set<String> undoingItems = new TreeSet<>();

  private Timeline timeline = EMPTY;
  private int losses;
  private int newestWriter;
  private boolean hasLostToken;

  SagaChecker(TxId tx, String items, Simulation sim) {
    this.tx = tx;
    this.items = items;
    events = sim.events;
    scenario = sim.scenario;
    database = sim.database;
    barrier = sim.barrier;
    effects = new SagaEffects(detail -> require(hasLostRecords(), Invariant.AT_MOST_ONCE, detail));
    hasOperator = events.random.chance(0.7);
  }

  Phase phase() {
    return timeline.course() == State.UNDOING ? Phase.CANCEL : Phase.TRY;
  }

  List<Timeline.Node> parkedSteps() {
    return timeline.nodes().stream()
        .filter(node -> node.actions().contains(Timeline.Action.RETRY))
        .toList();
  }

  /** Returns whether the last event of a step, before it was parked, is the end of its wait. */
  boolean hasTimedOut(String step) {
    return timeline.events().reversed().stream()
        .filter(event -> event.step().equals(step) && event.type() != EventType.PARKED)
        .limit(1)
        .anyMatch(event -> event.type() == EventType.TIMED_OUT);
  }

  boolean hasLostRecords() {
    return losses > 0;
  }

  /** Returns the current version of the saga's definition, or empty if it needs none any more. */
  Optional<Integer> neededVersion() {
    return timeline.course() == State.RUNNING || timeline.course() == State.UNDOING
        ? Optional.of(timeline.version())
        : Optional.empty();
  }

  /** Returns whether a failover has lost the migration that gave a step this name. */
  boolean hasLostStep(String step) {
    return hasLostRecords()
        && timeline.nodes().stream().noneMatch(node -> node.name().equals(step));
  }

  /**
   * Returns whether {@code release} must be able to decode the saga. That requires it to be at
   * least as new as every release that has written to the saga, because each may store values in
   * its own format.
   */
  boolean isReadableBy(Release release) {
    return !hasLostRecords() && release.version >= newestWriter && release.runs(timeline.version());
  }

  boolean wasParked() {
    return find(EventType.PARKED).findAny().isPresent();
  }

  void onStarted() {
    require(
        hasLostRecords() || !timeline.events().isEmpty(),
        Invariant.DURABLE_START,
        "its start was acknowledged, but is not in the log");
  }

  void onReported(State outcome) {
    reported.add(outcome);
  }

  void onDoneWithStaleClock() {
    wasDoneWithStaleClock = true;
  }

  /** Returns whether this is the one exception that {@link Invariant#STABLE_OUTCOME} states. */
  private boolean isParkedAfterAStaleClock() {
    return scenario.durability() == Durability.START_DURABLE
        && wasDoneWithStaleClock
        && effects.hasMetTooOld()
        && timeline.course() == State.RUNNING
        && !reported.contains(State.UNDONE);
  }

  Signal newSignal(String step, Payload value) {
    sent.add(new Signal(step, value, losses));
    return sent.getLast();
  }

  void onSignalResult(Signal signal, boolean isAccepted) {
    if (signal.losses() < losses) {
      return;
    }
    if (isAccepted) {
      accepted.put(signal, events.world.now());
    } else {
      refused.add(signal);
    }
    checkSignals();
  }

  List<String> waitingSteps() {
    return timeline.nodes().stream()
        .filter(node -> node.state() == State.WAITING)
        .map(Timeline.Node::name)
        .toList();
  }

  /**
   * Checks that the log contains a rescheduled timer. If {@code until} was in the past, the log has
   * the time of the request instead.
   */
  void onTimerMoved(String step, Instant until) {
    events.count(Occurrence.TIMER_MOVED);
    require(
        hasLostRecords()
            || timeline.events().stream()
                .filter(
                    event ->
                        Waits.setsEnd(event)
                            && Release.baseName(event.step()).equals(Release.baseName(step)))
                .map(event -> requireNonNull(event.until()))
                .anyMatch(
                    end ->
                        end.equals(until)
                            || (end.isAfter(until) && !end.isAfter(events.world.now()))),
        Invariant.FULL_WAIT,
        "rescheduling the timer of " + step + " was acknowledged, but is not in the log");
  }

  void onCall(BranchRef ref) {
    String step = Release.baseName(ref.branch());
    if (!step.contains("/") || hasLostRecords()) {
      return;
    }
    if (ref.phase() == Phase.TRY) {
      begunItems.add(step);
      checkParallelism(
          begunItems, Occurrence.PARALLEL_ACTIONS, event -> event.type() == EventType.DONE);
      checkItemsCompensated();
    } else if (scenario.durability() == Durability.EVERY_STEP) {
      // Otherwise the log does not show in time which compensations have finished.
      undoingItems.add(step);
      checkParallelism(
          undoingItems,
          Occurrence.PARALLEL_COMPENSATIONS,
          event -> event.type() == EventType.UNDONE || event.type() == EventType.PARKED);
    }
  }

  private void checkParallelism(
      Set<String> called, Occurrence atBound, Predicate<TimelineEvent> finishes) {
    Set<String> open = new TreeSet<>(called);
    open.removeIf(item -> !item.startsWith("parcels"));
    timeline.events().stream()
        .filter(finishes)
        .forEach(event -> open.remove(Release.baseName(event.step())));
    int bound = Release.parallelism(timeline.version());
    require(
        open.size() <= bound,
        Invariant.PARALLELISM,
        open + " run concurrently, which exceeds the limit of " + bound);
    countIf(open.size() == bound, atBound);
  }

  /**
   * Checks that a rolled-back saga has compensated every list item that it called, unless the item
   * refused. Unlike {@link #checkAtomicity}, this covers calls that have not taken effect yet.
   */
  private void checkItemsCompensated() {
    if (timeline.course() == State.UNDONE && !hasLostRecords()) {
      for (String item : begunItems) {
        require(
            effects.compensatedSteps.contains(item)
                || find(EventType.REFUSED, item).findAny().isPresent(),
            Invariant.ITEMS_COMPENSATED,
            item + " has begun, but was not compensated");
      }
    }
  }

  void onVerdict(BranchRef ref, Verdict verdict) {
    if (verdict instanceof Verdict.Ok && ref.phase() == Phase.CANCEL) {
      effects.compensatedSteps.add(Release.baseName(ref.branch()));
    } else if (verdict instanceof Verdict.Unknown unknown
        && Failure.of(unknown) instanceof Failure.TooOld) {
      effects.onTooOld(ref);
      Instant due = Retention.dueSince(timeline, ref);
      require(
          hasLostRecords()
              || !scenario.hasWaits()
              || due.isBefore(barrier.cutoff().plus(Scenario.RETENTION_LEAST)),
          Invariant.RETENTION,
          ref.key() + " was rejected by the barrier as too old, but became due only at " + due);
    }
    checkAtomicity();
  }

  void onSuperseded(long token, long newest) {
    require(
        !database.isOwnedWith(tx, token) || (hasLostToken && database.isRewound()),
        Invariant.FENCING_TOKEN,
        "its current owner was rejected: it has fencing token "
            + token
            + ", but a participant has seen "
            + newest);
  }

  void onFailover(SimDatabase.Loss loss) {
    hasLostToken |= loss.claims().contains(tx);
    if (loss.records().contains(tx)) {
      events.note(
          "database",
          Occurrence.RECORDS_LOST,
          tx + " keeps " + database.read(tx).size() + " records");
      losses++;
      accepted.clear();
      refused.clear();
      readTimeline();
    }
  }

  void onCommit(Replica writer) {
    int known = timeline.events().size();
    int version = timeline.version();
    readTimeline();
    Release release = (Release) writer.deployment;
    newestWriter = Math.max(newestWriter, release.version);
    require(
        timeline.version() == version || !release.registers(version),
        Invariant.KEPT_VERSION,
        "it was migrated although its version is registered");
    for (int i = known; i < timeline.events().size(); i++) {
      TimelineEvent event = timeline.events().get(i);
      List<TimelineEvent> before = timeline.events().subList(0, i);
      events.note(writer.process.name, "commit", describe(event));
      Waits.findEarly(event, before, scenario, items, events, writer)
          .ifPresent(detail -> require(false, Invariant.FULL_WAIT, detail));
      require(
          !event.detail().contains("cannot be computed"), Invariant.NO_EXCEPTION, event.detail());
      if (event.type() == EventType.FAILED && event.detail().startsWith(Participants.BUSY)) {
        // A migration restores all attempts, so the same number can be used up again.

        require(
            before.stream()
                .noneMatch(
                    earlier ->
                        earlier.detail().equals(event.detail())
                            && earlier.attempt() != event.attempt()),
            Invariant.DUPLICATE_REPLY,
            "one reply used up two attempts: " + event.detail());
      }
    }
    checkSignals();
    checkItemsCompensated();
    checkAtomicity();
  }

  private void readTimeline() {
    List<LogRecord> history = database.read(tx);
    try {
      timeline = history.isEmpty() ? EMPTY : new SagaTimeline().read(history);
    } catch (UnreadableHistoryException | RuntimeException unreadable) {
      require(false, Invariant.NO_EXCEPTION, unreadable.toString());
    }
  }

  private String describe(TimelineEvent event) {
    Instant until = event.until();
    return Stream.of(
            tx.value(),
            event.type().name(),
            event.step(),
            event.detail(),
            new String(event.payload(), UTF_8),
            until == null
                ? ""
                : "until " + Duration.between(SimWorld.ORIGIN, until).toMillis() / 1e3 + "s")
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining(" "));
  }

  /** The log and the responses to the senders must name the same winner. */
  private void checkChoice() {
    Set<Payload> winners = new LinkedHashSet<>(valuesOf(Offer.STEP));
    boolean hasExpired = find(EventType.TIMED_OUT, Offer.STEP).findAny().isPresent();
    require(
        hasExpired == winners.contains(Offer.EXPIRED)
            && find(EventType.DONE, Offer.STEP).count() <= 1,
        Invariant.ONE_WINNER,
        "the choice completed twice, or its timeout disagrees with its winners: " + winners);
    for (Payload winner : winners) {
      Predicate<Signal> isWinner = signal -> signal.value().equals(winner);
      require(
          winner.equals(Offer.EXPIRED)
              || (sent.stream().anyMatch(isWinner) && refused.stream().noneMatch(isWinner)),
          Invariant.ONE_WINNER,
          "signal " + winner + " won the choice, but was refused or never sent");
    }
    if (winners.stream().noneMatch(this::wasSentBeforeLoss)) {
      accepted.keySet().stream()
          .filter(signal -> signal.step().equals(Offer.STEP))
          .forEach(signal -> winners.add(signal.value()));
    }
    require(
        winners.size() <= 1, Invariant.ONE_WINNER, "the choice has several winners: " + winners);
  }

  private void checkSignals() {
    if (scenario.hasWaits()) {
      checkChoice();
    }
    for (Signal signal : refused) {
      require(
          !valuesOf(signal.step()).contains(signal.value()),
          Invariant.REFUSED_SIGNAL,
          "signal " + signal.value() + " was refused, but took effect");
    }
    for (Signal signal : accepted.keySet()) {
      List<Payload> values = valuesOf(signal.step());
      require(
          values.stream()
              .allMatch(value -> value.equals(signal.value()) || wasSentBeforeLoss(value)),
          Invariant.ACCEPTED_SIGNAL,
          "signal " + signal.value() + " was accepted, but its step recorded the values " + values);
      require(
          // An operator can restart a wait that has timed out, which then takes a signal again.
          find(EventType.TIMED_OUT, signal.step()).count()
              <= find(EventType.RETRY, signal.step()).count(),
          Invariant.ACCEPTED_SIGNAL,
          "signal " + signal.value() + " was accepted, but its step timed out");
    }
  }

  /**
   * Returns whether the value was sent before a failover that lost records. Such a signal may still
   * be delivered, although the log has lost it and has accepted another value for the step.
   */
  private boolean wasSentBeforeLoss(Payload value) {
    return sent.stream()
        .anyMatch(signal -> signal.losses() < losses && signal.value().equals(value));
  }

  private void checkAtomicity() {
    if (timeline.course() == State.UNDONE) {
      Set<String> left = new TreeSet<>(effects.present);
      if (hasLostRecords()) {
        // Only recorded steps can be compensated, and a renamed one only under its present key.
        left.removeIf(
            branch ->
                find(EventType.DONE, Release.baseName(branch)).findAny().isEmpty()
                    || effects.compensatedSteps.contains(Release.baseName(branch)));
      }
      require(
          left.isEmpty(),
          Invariant.ATOMICITY,
          "it was rolled back, but the effects of " + left + " remain");
    } else if (timeline.course() == State.DONE) {
      Set<String> present =
          SagaEffects.baseNames(hasLostRecords() ? effects.performed : effects.present);
      require(
          present.containsAll(List.of("charge", "ship", "invoice"))
              && (timeline.version() == Release.NEWEST || present.contains("coupon"))
              && present.stream().filter(step -> step.startsWith("items")).count() == items.length()
              && present.stream().filter(step -> step.startsWith("parcels")).count()
                  == Release.parcels(items),
          Invariant.ATOMICITY,
          "it completed, but the only steps in effect are " + present);
    }
  }

  /** Returns whether the saga has ended or parked, and no accepted signal is still on its way. */
  boolean isSettled() {
    return neededVersion().isEmpty()
        || (!hasOperator
            && database.read(tx).getLast().kind() == LogRecord.Kind.PARK
            && accepted.keySet().stream().noneMatch(this::isOutstanding));
  }

  /** Checks that signals arrive while all replicas are healthy and can read them. */
  void checkDeliveries(Instant healthySince) {
    Instant overdue = events.world.now().minus(DELIVERY_MAX);
    if (healthySince.isBefore(overdue)) {
      accepted.forEach(
          (signal, at) -> {
            if (at.isBefore(overdue) && isOutstanding(signal)) {
              require(
                  false,
                  Invariant.ACCEPTED_SIGNAL,
                  "signal " + signal.value() + " was accepted, but is not delivered");
            }
          });
    }
  }

  /**
   * Returns whether a signal still has to be delivered. It does not if the saga is rolling back, or
   * if its version lacks the step.
   */
  private boolean isOutstanding(Signal signal) {
    return timeline.course() == State.RUNNING
        && timeline.nodes().stream()
            .filter(node -> Release.baseName(node.name()).equals(signal.step()))
            .anyMatch(node -> node.state() == State.PARKED || valuesOf(signal.step()).isEmpty());
  }

  /** Makes the final checks, and counts the outcome. */
  void finish() {
    require(
        isSettled(),
        Invariant.TERMINATION,
        "it is still %s at %s, in version %d"
            .formatted(
                timeline.state(),
                timeline.current().map(Timeline.Node::name).orElse("no step"),
                timeline.version()));
    State outcome = timeline.course() == State.UNDOING ? State.UNDONE : timeline.course();
    if (!hasLostRecords() && outcome != State.ABANDONED) {
      require(
          reported.stream().allMatch(outcome::equals) || isParkedAfterAStaleClock(),
          Invariant.STABLE_OUTCOME,
          "it is " + outcome + ", but was reported as " + reported);
      require(
          timeline.state() != State.CONFLICT,
          Invariant.ATOMICITY,
          "it became a Hazard: a participant reported a conflict");
    }
    countIf(outcome == State.ABANDONED, Occurrence.ABANDONED);
    countIf(timeline.course() == State.DONE, Occurrence.DONE);
    countIf(timeline.course() == State.UNDONE, Occurrence.UNDONE);
    countIf(timeline.state() == State.PARKED, Occurrence.PARKED);
    countIf(timeline.reason().startsWith("cancelled"), Occurrence.CANCELLED);
    countIf(timeline.reason().startsWith("deadline"), Occurrence.DEADLINE_PASSED);
    countIf(find(EventType.TIMED_OUT).findAny().isPresent(), Occurrence.TIMED_OUT);
    countIf(find(EventType.SIGNAL, Offer.STEP).findAny().isPresent(), Occurrence.SIGNAL_WON);
    countIf(find(EventType.TIMED_OUT, Offer.STEP).findAny().isPresent(), Occurrence.TIMER_WON);
    countIf(find(EventType.MIGRATED).count() == 1, Occurrence.MIGRATED);
    countIf(find(EventType.MIGRATED).count() == 2, Occurrence.MIGRATED_TWICE);
  }

  private void countIf(boolean condition, Occurrence occurrence) {
    if (condition) {
      events.count(occurrence);
    }
  }

  private List<Payload> valuesOf(String step) {
    return Stream.concat(find(EventType.SIGNAL, step), find(EventType.DONE, step))
        .map(TimelineEvent::payload)
        .map(step.equals(Offer.STEP) ? Offer::decode : Payload::decode)
        .toList();
  }

  private Stream<TimelineEvent> find(EventType type) {
    return timeline.events().stream().filter(event -> event.type() == type);
  }

  private Stream<TimelineEvent> find(EventType type, String step) {
    return find(type).filter(event -> Release.baseName(event.step()).equals(step));
  }

  private void require(boolean holds, Invariant invariant, String detail) {
    if (!holds) {
      events.violate(invariant, tx.value(), detail);
    }
  }
}
