package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.transactions.WaitingSagaStore.awaitIdle;
import static io.quorate.testsupport.Await.await;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.SagaTimeline;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import io.quorate.saga.Winner;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Sagas with a namespace, a computed list, a choice, a rescheduled timer and an abandonment, which
 * the log stores as fact types 20 to 24. It also covers record timestamps, and an unfinished step
 * that a migration renamed.
 *
 * <p>The definition that {@link #read} uses has no namespace and computes a different list, so the
 * expected values can only come from the log.
 */
public record ChoosingSagaStore(Backend backend) implements Store {
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final Step<String, String> ACCEPT = STEPS.await("accept", String.class);
  private static final Step<String, String> DECLINE = STEPS.await("decline", String.class);
  private static final Step<String, Winner> ANSWER =
      STEPS.firstOf("answer", ACCEPT, DECLINE, STEPS.sleep("expire", Fixture.LONG));
  private static final Step<String, Void> DELIVERY = STEPS.sleep("delivery", Duration.ofDays(1));
  private static final Pattern INSTANT = Pattern.compile("\\d{4}-[-\\d]+T[:.\\d]+Z");

  /** During {@link #write}, the call with the given key never returns. */
  private static Step<String, Void> step(Fixture fixture, String name, String stalledKey) {
    return STEPS
        .compensatable(
            name,
            (call, input) -> {
              fixture.stallIf(call.key().equals(stalledKey));
              fixture.called(call.key(), input);
            },
            (call, input) -> fixture.called(call.key(), input))
        .timeout(Fixture.LONG);
  }

  private static SagaDefinition<String> order(Fixture fixture) {
    List<String> lines = fixture.isWriting ? List.of("lamp", "sofa", "desk") : List.of("other");
    return SagaDefinition.named("order", 3, String.class)
        .forEachComputed(
            "line", (call, input) -> lines, step(fixture, "reserve", "shop::list#line/1/TRY"))
        .then(ANSWER)
        .then(DELIVERY)
        .then(
            STEPS.pivot(
                "ship",
                (call, input) -> fixture.called(call.key(), call.result(ANSWER).valueOf(ACCEPT))))
        .build();
  }

  private static SagaBuilder<String> rent(Fixture fixture, int version, String step) {
    return SagaDefinition.named("rent", version, String.class)
        .then(step(fixture, step, "renamed#hold/TRY"));
  }

  private static SagaDefinition<String> renamed(Fixture fixture) {
    return rent(fixture, 2, "keep")
        .migrate(Migration.<String>from(1).rename("hold", "keep"))
        .build();
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    TransactionLog log = backend.log(fixture);
    Instant soon = log.now().plus(Fixture.LONG.dividedBy(2));
    var rent = rent(fixture, 1, "hold").build();
    var removed =
        SagaDefinition.named("removed", 5, String.class)
            .then(step(fixture, "hold", ""))
            .then(DELIVERY)
            .build();
    try (var sagas =
        SagaCoordinator.open(
            log, Backend.runtime().withCloseWait(Duration.ofSeconds(1)), rent, removed)) {
      sagas.start(removed, new TxId("abandoned"), "boat");
      awaitIdle(log, "abandoned", soon);
      sagas.start(rent, new TxId("renamed"), "flat");
      fixture.awaitStalled(1);
    }
    var order = order(fixture).inNamespace("shop");
    SagaCoordinator sagas = WaitingSagaStore.open(fixture, log, order, renamed(fixture));
    sagas.start(order, new TxId("list"), "ann");
    fixture.awaitStalled(2);
    sagas.operator().abandon(new TxId("abandoned"), "bob", "ticket 90");
    sagas.start(order, new TxId("choosing"), "cid");
    awaitIdle(log, "choosing", soon);
    sagas.start(order, new TxId("moved"), "dan");
    Instant expiry = awaitIdle(log, "moved", soon);
    sagas.signal(new TxId("moved"), ANSWER, Winner.of(ACCEPT, "by dan"));
    Instant later = awaitIdle(log, "moved", expiry).plus(Duration.ofDays(2));
    sagas.operator().moveTimer(new TxId("moved"), "delivery", later, "eve", "ticket 91");
  }

  /** Extracts the record timestamps from the timeline's text. No other API exposes them. */
  private static List<String> times(TransactionLog log, String id) throws Exception {
    String timeline = String.valueOf(new SagaTimeline().read(log.read(new TxId(id))));
    return INSTANT.matcher(timeline).results().map(MatchResult::group).distinct().sorted().toList();
  }

  /** Reports the records without using a saga definition, which could mask a misread field. */
  private static void reportTimelines(Fixture fixture, TransactionLog log) throws Exception {
    for (var node : new SagaTimeline().read(log.read(new TxId("choosing"))).nodes()) {
      fixture.report(node.name(), node.kind(), "after", new TreeSet<>(node.after()), node.state());
      var options = node.options();
      if (options != null) {
        fixture.report("-", options.signals(), "or", options.earliest());
      }
    }
    for (String id : List.of("moved", "abandoned")) {
      fixture.report(id, times(log, id));
      for (var event : new SagaTimeline().read(log.read(new TxId(id))).events()) {
        if (!event.by().isEmpty()) {
          fixture.report(
              "-", event.type(), event.step(), event.by(), event.detail(), "until", event.until());
        }
      }
    }
  }

  private static void awaitWaiting(SagaCoordinator sagas, TxId id, Step<String, ?> step) {
    await(id + " waits for " + step.name())
        .until(() ->
            sagas.outcome(id).orElseThrow() instanceof Outcome.Pending<?> pending
                && pending.waitingFor().contains(step.name()));
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    TransactionLog log = backend.open(fixture, false).log();
    reportTimelines(fixture, log);
    SagaCoordinator sagas = WaitingSagaStore.open(fixture, log, order(fixture), renamed(fixture));
    Transactions.reportEnded(fixture, sagas.operator(), "renamed");
    awaitWaiting(sagas, new TxId("list"), ANSWER);
    sagas.cancel(new TxId("list"), "customer left").join();
    Transactions.reportEnded(fixture, sagas.operator(), "list");
    for (String name : List.of("choosing", "moved")) {
      TxId id = new TxId(name);
      fixture.reportFailure(
          "declining " + name, () -> sagas.signal(id, ANSWER, Winner.of(DECLINE, "no")));
      awaitWaiting(sagas, id, DELIVERY);
      sagas.operator().moveTimer(id, "delivery", log.now(), "fay", "ticket 92");
      await(name).until(() -> sagas.operator().show(id).orElseThrow().isEnded());
    }
    fixture.report(
        "abandoned", sagas.outcome(new TxId("abandoned")).orElseThrow().getClass().getSimpleName());
    fixture.reportCalls();
  }
}
