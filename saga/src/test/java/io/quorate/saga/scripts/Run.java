package io.quorate.saga.scripts;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * One transaction, from its start until it ends or an operator can do no more for it. The script
 * chooses what happens in the first three calls of the action, in the first two of the compensation
 * or confirm, twice in an outage that begins with the action, and whenever the transaction parks.
 */
final class Run {
  /** After the retry window, and before the default hour of retries ends. */
  static final Duration DEADLINE = ofMinutes(30);

  private static final int TURNS_MAX = 500;

  /**
   * What happens after the code of a call has run, but before the coordinator has its verdict. The
   * last three lose that verdict.
   */
  enum InTheCall {
    NOTHING,
    CANCEL_IN_THE_CALL,
    TIMEOUT,
    RESTART_IN_THE_CALL,
    KILL_IN_THE_CALL
  }

  /** What happens between two calls. */
  enum Incident {
    NOTHING,
    CANCEL,
    RESTART,
    /** The coordinator is down for longer than an API remembers its keys. */
    DOWN_FOR_A_DAY,
    RETRY,
    KILL,
    EVICTION,
    DEADLINE
  }

  private static final List<InTheCall> IN_AN_ACTION = List.of(InTheCall.values());
  private static final List<InTheCall> IN_A_LATER_CALL =
      List.of(InTheCall.NOTHING, InTheCall.KILL_IN_THE_CALL);

  private final Script script;
  private final StepCode code;
  private final VirtualCoordinator<?> coordinator;
  private final Instant deadline;
  private Outage outage = Outage.NONE;
  private Instant outageBegan = VirtualCoordinator.START;
  private int incidentsInOutage;
  private Phase phase = Phase.TRY;
  private Outcome<?> parked;
  private boolean hasLostVerdict;
  private boolean wasClear;
  private int calls;
  private int retries;
  private int callsSinceRetry;

  /** The deadline is {@code null} if the transaction has none. */
  Run(Script script, StepCode code, VirtualCoordinator<?> coordinator, Instant deadline) {
    this.script = script;
    this.code = code;
    this.coordinator = coordinator;
    this.deadline = deadline;
  }

  /** Returns whether the transaction has needed an operator. */
  boolean hasParked() {
    return parked != null;
  }

  /** Returns whether it first parked although every response was clear, and nothing had applied. */
  boolean hasParkedNeedlessly() {
    return wasClear;
  }

  /** Returns the last outcome. */
  Outcome<?> play() {
    for (int turn = 0; turn < TURNS_MAX; turn++) {
      if (coordinator.call() != null) {
        call();
      } else if (coordinator.hasEnded()) {
        return coordinator.outcome();
      } else if (hasParked() && callsSinceRetry > 4) {
        return parked; // Every further call would fail alike, until it parks again.
      } else if (coordinator.wakeAt() != null) {
        coordinator.advanceTo(later(coordinator.wakeAt(), coordinator.now().plus(leastPause())));
      } else if (!operate()) {
        return coordinator.outcome();
      }
    }
    throw new AssertionError("no end after " + script);
  }

  /** Timers may fire late, which shortens the hundreds of retries that have no choice. */
  private Duration leastPause() {
    if (isInOutage()) {
      return Duration.between(outageBegan, coordinator.now()).plusSeconds(25);
    }
    return isScripted() ? Duration.ZERO : ofMinutes(3);
  }

  private boolean isInOutage() {
    return coordinator.now().isBefore(outageBegan.plus(outage.length()));
  }

  private boolean isScripted() {
    return calls < (phase == Phase.TRY ? 3 : 2);
  }

  private void call() {
    Phase next = coordinator.call().ref().phase();
    calls = next == phase ? calls : 0;
    phase = next;
    boolean isScripted = !isInOutage() && isScripted();
    script.suspend(!isScripted);
    if (isScripted) {
      script.tell(phase + ":");
    }
    if (phase == Phase.TRY && outage == Outage.NONE) {
      outage = script.choose(code.party().outages());
      outageBegan = coordinator.now();
    }
    boolean isInOutage = isInOutage();
    calls += isInOutage ? 0 : 1;
    callsSinceRetry += isInOutage ? 0 : 1;
    script.suspend(!isScripted || isInOutage);
    code.setOutage(isInOutage ? outage.event() : null);
    Verdict verdict = coordinator.perform();
    InTheCall incident = script.choose(phase == Phase.TRY ? IN_AN_ACTION : IN_A_LATER_CALL);
    hasLostVerdict |= incident.compareTo(InTheCall.TIMEOUT) >= 0;
    switch (incident) {
      case NOTHING -> coordinator.reply(verdict);
      case CANCEL_IN_THE_CALL -> {
        coordinator.cancel();
        coordinator.reply(verdict);
      }
      case TIMEOUT -> coordinator.reply(new Verdict.Unknown("no answer within PT10S"));
      case RESTART_IN_THE_CALL -> coordinator.restartAt(coordinator.now());
      case KILL_IN_THE_CALL -> coordinator.kill();
    }
    // Once within the retry window, and once after it.
    if (isInOutage
        && incidentsInOutage < 2
        && !coordinator.now().isBefore(outageBegan.plus(ofMinutes(2L * incidentsInOutage)))) {
      script.suspend(false);
      script.tell(incidentsInOutage++ == 0 ? "early:" : "later:");
    }
    if (coordinator.call() == null && (coordinator.wakeAt() != null || coordinator.hasEnded())) {
      mayHaveIncident();
    }
  }

  private void mayHaveIncident() {
    List<Incident> possible = new ArrayList<>(List.of(Incident.NOTHING));
    if (coordinator.hasUnforcedRecord()) {
      possible.add(Incident.KILL);
    }
    if (!coordinator.hasEnded()) {
      possible.add(Incident.RESTART);
      if (code.party() instanceof Provider provider && provider.hasKeys()) {
        possible.add(Incident.DOWN_FOR_A_DAY);
      }
      if (phase == Phase.TRY) {
        possible.add(Incident.CANCEL);
      }
      if (phase == Phase.TRY && deadline != null && coordinator.now().isBefore(deadline)) {
        possible.add(Incident.DEADLINE);
      }
      Instant due = coordinator.wakeAt();
      boolean isLongWait = due == null || due.isAfter(coordinator.now().plusSeconds(20));
      if (isLongWait || isInOutage()) {
        possible.add(Incident.RETRY);
      }
      if (isLongWait && coordinator.canEvict()) {
        possible.add(Incident.EVICTION);
      }
    }
    switch (script.choose(possible)) {
      case NOTHING -> {}
      case CANCEL -> coordinator.cancel();
      case RESTART -> coordinator.restartAt(coordinator.now());
      case DOWN_FOR_A_DAY -> {
        ((Provider) code.party()).forgetKeys();
        coordinator.restartAt(coordinator.now().plus(ofHours(25)));
      }
      case RETRY -> retryIfAllowed();
      case KILL -> coordinator.kill();
      case EVICTION -> coordinator.evict();
      case DEADLINE -> coordinator.advanceTo(deadline);
    }
  }

  /**
   * Acts as an operator who retries a parked transaction twice, once the outage is over. Returns
   * false if nothing is left to try.
   */
  private boolean operate() {
    if (retries++ == 2) {
      return false;
    }
    script.tell("parked:");
    if (parked == null && !code.hadDoubt()) {
      wasClear = !hasLostVerdict && code.party().settle().of(phase) == 0;
    }
    parked = coordinator.outcome();
    callsSinceRetry = 0;
    script.suspend(retries > 1);
    coordinator.evict();
    mayHaveIncident();
    if (coordinator.call() == null && coordinator.wakeAt() == null && !coordinator.hasEnded()) {
      coordinator.advanceTo(later(coordinator.now(), outageBegan.plus(outage.length())));
      retryIfAllowed();
    }
    return true;
  }

  /** Only a step that is parked for its key asks the operator to check the API's records first. */
  private void retryIfAllowed() {
    boolean mustCheck =
        coordinator.outcome() instanceof Outcome.Parked<?> parked
            && parked.why().startsWith("no valid idempotency key");
    if (!mustCheck || code.party().settle().of(phase) == 0) {
      coordinator.retry();
    }
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }
}
