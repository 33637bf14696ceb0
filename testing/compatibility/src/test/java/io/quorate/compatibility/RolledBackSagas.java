package io.quorate.compatibility;

import static io.quorate.compatibility.Fixture.bytes;
import static io.quorate.compatibility.WaitingSagaStore.awaitIdle;
import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.internal.tx.host.Platform;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.core.tx.runtime.TransactionView;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The child process of {@link RollbackTableTest}. It has one saga for each feature, with the
 * feature's name as its ID.
 *
 * <p>Every release registers a definition with the name and version of every saga, so only a saga's
 * records can cause it to be skipped.
 */
final class RolledBackSagas {
  /** A saga feature, and its label in the rollback table of {@code docs/upgrading.md}. */
  enum Feature {
    NONE("none of"),
    DUE_TIMES("none of"),
    SLEEP("waits"),
    SIGNAL("signals"),
    REQUEST("requests"),
    CONDITION("conditions"),
    LIST("`forEach`"),
    RENAME("renamed"),
    NAMESPACE("namespace"),
    COMPUTED_LIST("`forEachComputed`"),
    CHOICE("`firstOf`"),
    MOVED_TIMER("moved timer"),
    ABANDONMENT("abandon"),
    EXTERNAL("external");

    final String label;

    Feature(String label) {
      this.label = label;
    }

    TxId id() {
      return new TxId(name());
    }
  }

  private final Steps<String> steps = Step.on(String.class);
  private final Fixture fixture;
  private final TransactionLog log;

  private RolledBackSagas(Fixture fixture) {
    this.fixture = fixture;
    log = Backend.FILE.log(fixture);
  }

  /** Takes {@code write} or {@code finish}, and a directory. */
  public static void main(String[] arguments) {
    try (var fixture =
        new Fixture(arguments[0].equals("write"), Path.of(arguments[1]), "", "", 0)) {
      var program = new RolledBackSagas(fixture);
      if (fixture.isWriting) {
        program.write();
      } else {
        program.finish();
      }
    } catch (Throwable failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private static SagaBuilder<String> named(Feature feature, int version) {
    return SagaDefinition.named(feature.name().toLowerCase(Locale.ROOT), version, String.class);
  }

  /** Adds a step that blocks forever in {@code write} mode. */
  private SagaDefinition<String> endWith(String step, SagaBuilder<String> saga) {
    return saga.then(
            steps.pivot(step, (call, input) -> fixture.stallIf(true)).timeout(Fixture.LONG))
        .build();
  }

  private Step<String, String> approval() {
    return steps.await("wait", String.class, Fixture.LONG);
  }

  private SagaDefinition<String> definition(Feature feature) {
    var saga = named(feature, 2);
    Step<String, Void> hold = steps.compensatable("hold", (call, input) -> {}, (call, input) -> {});
    try {
      var definition =
          endWith(
              "pay",
              switch (feature) {
                case NONE, NAMESPACE, ABANDONMENT -> saga.then(hold);
                case DUE_TIMES ->
                    saga.then(
                        steps.compensatable(
                            "hold",
                            (call, input) -> TxHeaders.render(call.branch()),
                            (call, input) -> {}));
                case SLEEP -> saga.then(steps.sleep("wait", Duration.ofMillis(1)));
                case SIGNAL -> saga.then(approval());
                case REQUEST ->
                    saga.then(
                        steps
                            .request(
                                "ask",
                                String.class,
                                (call, input) -> {},
                                (call, input, reply) -> {})
                            .replyTimeout(Fixture.LONG));
                case CONDITION -> saga.then(hold.when((call, input) -> true));
                case LIST -> saga.forEach("item", input -> List.of(input), hold);
                case RENAME -> saga.migrate(Migration.<String>from(1).rename("charge", "pay"));
                case COMPUTED_LIST ->
                    saga.forEachComputed("item", (call, input) -> List.of(input), hold);
                case CHOICE ->
                    saga.then(
                        steps.firstOf(
                            "first", approval(), steps.sleep("late", Duration.ofMillis(1))));
                case EXTERNAL ->
                    saga.then(hold.external(ExternalApi.defaults().withOwnClient(true)));
                case MOVED_TIMER -> saga.then(steps.sleep("wait", Fixture.LONG));
              });
      return feature == Feature.NAMESPACE ? definition.inNamespace("shop") : definition;
    } catch (LinkageError notInThisRelease) {
      return endWith("pay", named(feature, 2).then(hold));
    }
  }

  private SagaCoordinator open(Collection<SagaDefinition<String>> definitions) throws Exception {
    var config = Backend.runtime().withCloseWait(Duration.ofSeconds(1));
    return SagaCoordinator.open(log, config, definitions.toArray(SagaDefinition<?>[]::new));
  }

  /** Takes each saga through its feature, and leaves it in its last step. */
  private void write() throws Exception {
    Map<Feature, SagaDefinition<String>> first = new EnumMap<>(Feature.class);
    Stream.of(Feature.values()).forEach(feature -> first.put(feature, definition(feature)));
    first.remove(Feature.DUE_TIMES);
    first.put(Feature.RENAME, endWith("charge", named(Feature.RENAME, 1)));
    try (var sagas = open(first.values())) {
      for (var saga : first.entrySet()) {
        sagas.start(saga.getValue(), saga.getKey().id(), "lamp");
      }
      for (Feature waiting : List.of(Feature.SIGNAL, Feature.REQUEST, Feature.MOVED_TIMER)) {
        awaitIdle(log, waiting.name(), log.now().plus(Fixture.LONG.dividedBy(2)));
      }
      sagas.signal(Feature.SIGNAL.id(), approval(), "yes");
      sagas.reply("REQUEST#ask/TRY", new Verdict.Ok(bytes("yes")));
      sagas.operator().moveTimer(Feature.MOVED_TIMER.id(), "wait", log.now(), "ann", "ticket 1");
      fixture.awaitStalled(first.size());
    }
    try (var sagas = open(List.of(definition(Feature.RENAME)))) {
      fixture.awaitStalled(1);
      sagas.operator().abandon(Feature.ABANDONMENT.id(), "ann", "ticket 2");
    }
    var old = definition(Feature.DUE_TIMES);
    var config =
        new ImmediateAging().configure(Backend.runtime().withCloseWait(Duration.ofSeconds(1)));
    try (var sagas = SagaCoordinator.open(log, config, old)) {
      sagas.start(old, Feature.DUE_TIMES.id(), "lamp");
      fixture.awaitStalled(1);
      if (!new String(log.read(Feature.DUE_TIMES.id()).getLast().body(), UTF_8)
          .matches("(?s).*#applied.*#due-.*")) {
        throw new AssertionError("no due time was recorded");
      }
    }
  }

  /** Makes every saga old enough to record the due times of its later calls. */
  private static final class ImmediateAging implements Platform {
    @Override
    public Duration barrierRetentionLeast() {
      return Duration.ofNanos(1);
    }
  }

  /** Prints the outcome of each saga, or why it is skipped. */
  private void finish() throws Exception {
    try (var sagas = open(Stream.of(Feature.values()).map(this::definition).toList())) {
      for (Feature feature : Feature.values()) {
        System.out.println(
            feature
                + " "
                + await(feature.name())
                    .until(() -> result(sagas, feature.id()), result -> !result.isEmpty()));
      }
    }
  }

  private static String result(SagaCoordinator sagas, TxId id) {
    TransactionView view = sagas.operator().show(id).orElseThrow();
    if (view.setAside() != null) {
      return "skipped: " + view.setAside();
    }
    return view.isEnded() ? sagas.outcome(id).orElseThrow().getClass().getSimpleName() : "";
  }
}
