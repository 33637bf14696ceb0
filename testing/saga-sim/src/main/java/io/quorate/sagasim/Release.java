package io.quorate.sagasim;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.StepKind;
import io.quorate.saga.Steps;
import io.quorate.saga.Winner;
import io.quorate.sagasim.log.SimLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * One build of the application, with its versions of the order saga:
 *
 * <pre>
 *   items (a list) → charge (a request) and coupon → parcels (a computed, parallel list)
 *     → approval (a signal with a computed timeout) and offer (a choice)
 *     → cooling (a timer) and pickup (a timer until a date)
 *     → ship (the pivot) → delivery (a signal) → invoice → feedback (an optional signal)
 * </pre>
 *
 * <p>Version 2 adds the feedback and version 3 retires the coupon and raises the parallelism. Both
 * convert the input, and rename items, charge, parcels, approval and offer, whose names end in the
 * version.
 */
final class Release implements Workload.Deployment {
  /** How a release continues the sagas of earlier versions. */
  enum Strategy {
    MIGRATE_ALL,
    MIGRATE_PREVIOUS,
    /** Also registers the previous version, which migrates the one before it. */
    KEEP_PREVIOUS
  }

  static final int NEWEST = 3;
  static final Duration COOLING = Duration.ofSeconds(3);
  static final Duration PICKUP_AFTER_START = Duration.ofSeconds(10);
  static final Duration REPLY_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration LOCK_WAIT = Duration.ofSeconds(40);
  private static final Payload NO_FEEDBACK = new Payload(1, "none");

  private static final List<String> RENAMED =
      List.of("items", "charge", "parcels", "approval", Offer.STEP);
  private static final Retry RETRY =
      Retry.exponential(Duration.ofMillis(200), Duration.ofSeconds(2)).attempts(5);

  final int version;
  final Offer offer;

  /** The registered definitions, newest first. */
  final List<SagaDefinition<Payload>> definitions = new ArrayList<>();

  private final Strategy strategy;
  final Scenario scenario;
  private final Participants participants;
  private final Codec<Payload> codec;
  private final Steps<Payload> steps = Step.on(Payload.class);

  Release(int version, Strategy strategy, Scenario scenario, Participants participants) {
    this.version = version;
    this.strategy = strategy;
    this.scenario = scenario;
    this.participants = participants;
    codec = Payload.codec(version);
    offer = new Offer(steps, codec);
    definitions.add(define(version));
    if (strategy == Strategy.KEEP_PREVIOUS && version > 1) {
      definitions.add(define(version - 1));
    }
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public AutoCloseable open(Replica replica, SimLog log, RuntimeConfig config)
      throws EpochHeldException {
    SagaDefinition<?>[] all = definitions.toArray(SagaDefinition<?>[]::new);
    // Raises the limit on concurrent recoveries. If the backlog reached it, the recovery loop would
    // block the simulator's only thread.
    return scenario.isExclusive()
        ? SagaCoordinator.open(log, config.withRecoveriesMax(256), all)
        : SagaCoordinator.share(log, config, all);
  }

  /** Returns the name of a step without its version. */
  static String baseName(String step) {
    int suffix = step.indexOf("-v");
    return suffix < 0 ? step : step.substring(0, suffix) + step.substring(suffix + "-v1".length());
  }

  private static String name(String base, int version) {
    return RENAMED.contains(base) ? base + "-v" + version : base;
  }

  boolean registers(int sagaVersion) {
    return definitions.stream().anyMatch(saga -> saga.id().version() == sagaVersion);
  }

  boolean runs(int sagaVersion) {
    return sagaVersion <= version
        && (strategy != Strategy.MIGRATE_PREVIOUS || sagaVersion >= version - 1);
  }

  /** Returns the step to which this release addresses a signal. */
  Step<Payload, Payload> signalStep(String base) {
    return awaiting(base, version);
  }

  private Step<Payload, Payload> awaiting(String base, int of) {
    return base.equals("approval")
        ? steps.awaitFor(
            name(base, of), codec, (context, order) -> approvalTimeout(scenario, order.text()))
        : steps.await(name(base, of), codec, scenario.signalTimeout());
  }

  Step<Payload, Winner> offerStep(int of) {
    return offer.step(name(Offer.STEP, of), scenario);
  }

  static Duration approvalTimeout(Scenario scenario, String items) {
    return scenario.signalTimeout().plusSeconds(items.length());
  }

  static int parcels(Scenario scenario, String items) {
    return items.isEmpty() ? 0 : items.length() + (scenario.variations().hasBatches() ? 7 : 2);
  }

  static int parallelism(Scenario scenario, int sagaVersion) {
    return (sagaVersion < NEWEST ? 2 : 3) + (scenario.variations().hasBatches() ? 3 : 0);
  }

  /** Returns the items of an order, one for each letter of its input. */
  static List<String> items(Payload order) {
    return order.text().chars().mapToObj(Character::toString).toList();
  }

  private Step<Payload, Payload> request(String name) {
    return withPolicies(
        steps
            .request(
                name,
                codec,
                (context, order) -> participants.send(context.branch()),
                (context, order, done) -> participants.send(context.branch()))
            .replyTimeout(REPLY_TIMEOUT));
  }

  private Step<Payload, Payload> charge(int of) {
    String name = name("charge", of);
    Step<Payload, Payload> charge =
        scenario.hasWaits() ? request(name) : compensatable(steps, name);
    return scenario.variations().hasLocks()
        ? charge.lock(order -> "account-" + order.text().length() % 2, LOCK_WAIT)
        : charge;
  }

  private <I> Step<I, Payload> withPolicies(Step<I, Payload> step) {
    Step<I, Payload> timed = step.timeout(Scenario.CALL_TIMEOUT);
    if (scenario.variations().usesDefaultRetries()) {
      return timed;
    }
    return step.kind() == StepKind.COMPENSATABLE
        ? timed.retry(RETRY).undoRetry(RETRY)
        : timed.retry(RETRY);
  }

  private SagaDefinition<Payload> define(int of) {
    Step<Payload, Payload> charge = charge(of);
    SagaBuilder<Payload> saga =
        SagaDefinition.named("order", of, Payload.codec(of))
            .durability(scenario.durability())
            .deadline(scenario.deadline())
            .forEach(
                name("items", of), Release::items, compensatable(Step.on(String.class), "item"));
    saga = of < 3 ? saga.allOf(charge, compensatable(steps, "coupon")) : saga.then(charge);
    Step<Payload, Void> pickup =
        steps.sleepUntil(
            "pickup", (context, order) -> context.branch().startedAt().plus(PICKUP_AFTER_START));
    saga.forEachComputed(
            name("parcels", of),
            (context, order) ->
                Collections.nCopies(parcels(scenario, order.text()), context.result(charge).text()),
            compensatable(Step.on(String.class), "parcel").parallelism(parallelism(scenario, of)))
        .allOf(waitOrSkip(awaiting("approval", of)), waitOrSkip(offerStep(of)))
        .allOf(waitOrSkip(steps.sleep("cooling", COOLING)), waitOrSkip(pickup))
        .then(withPolicies(steps.pivotCall("ship", codec, this::call)))
        .then(waitOrSkip(awaiting("delivery", of)))
        .then(withPolicies(steps.retriableCall("invoice", codec, this::call)));
    if (of >= 2) {
      saga.then(waitOrSkip(awaiting("feedback", of).orElse(NO_FEEDBACK)));
    }
    for (int from = 1; from < of; from++) {
      if (from == of - 1 || strategy == Strategy.MIGRATE_ALL) {
        saga.migrate(migration(from, of));
      }
    }
    return (scenario.isGuarded() ? saga.guarded() : saga).build();
  }

  /** Replaces a wait with a step that does nothing if the scenario allows no waits. */
  private Step<Payload, ?> waitOrSkip(Step<Payload, ?> wait) {
    if (scenario.hasWaits()) {
      return wait;
    }
    Step.Work<Payload> nothing = (context, order) -> {};
    return List.of("delivery", "feedback").contains(wait.name())
        ? steps.retriable(wait.name(), nothing).unchecked()
        : steps.compensatable(wait.name(), nothing, nothing).unchecked();
  }

  private Migration<Payload> migration(int from, int to) {
    Migration<Payload> migration =
        Migration.<Payload>from(from)
            .input(Payload.codec(from), Payload.codec(to), order -> new Payload(to, order.text()))
            .keep("cooling", "pickup", "ship", "delivery", "invoice");
    for (String base : RENAMED) {
      migration = migration.rename(name(base, from), name(base, to));
    }
    migration = from == 1 ? migration.add("feedback") : migration.keep("feedback");
    return to == 3 ? migration.retire(compensatable(steps, "coupon")) : migration.keep("coupon");
  }

  private <I> Step<I, Payload> compensatable(Steps<I> factory, String name) {
    return withPolicies(
        factory.compensatableCall(
            name, codec, this::call, (context, input, done) -> call(context, input)));
  }

  private Verdict call(StepContext context, Object input) {
    return participants.call(context.branch(), version);
  }

  @Override
  public String toString() {
    return "release " + version + " (" + EventLoop.label(strategy) + ")";
  }
}
