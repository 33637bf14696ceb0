package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.spring.UnreliableBank.Fault;
import io.quorate.spring.internal.client.ClientKind;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccCoordinator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;

/**
 * Composes the habits of clients, proxies and participants at random, over real HTTP, and compares
 * each outcome with the participant's rows. A transaction's ID is its seed, and {@code
 * -Dquorate.seed} replays one.
 */
@Timeout(1_800)
final class ComposedFaultsTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Retry RETRY =
      Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(10)).attempts(8);
  private static final Verdict OK = new Verdict.Ok(new byte[0]);

  enum Shape {
    COMPENSATABLE,
    PIVOT,
    TCC
  }

  enum Habit {
    PLAIN,
    REPEATS,
    FALLBACK,
    NEVER_SENDS
  }

  /**
   * One transaction.
   *
   * @param client the index of a {@link ClientKind}, or beyond them for {@link HttpParticipant}
   */
  record Plan(
      long seed,
      Shape shape,
      int client,
      Habit habit,
      boolean isSoldOut,
      Map<Phase, List<Fault>> faults) {
    static Plan of(long seed) {
      var random = new SplittableRandom(seed);
      Shape shape = pick(random, List.of(Shape.values()));
      boolean isMild = random.nextBoolean();
      Map<Phase, List<Fault>> faults = new EnumMap<>(Phase.class);
      for (Phase phase : Phase.values()) {
        List<Fault> possible =
            Stream.of(Fault.values())
                .filter(fault -> fault.isHarmless() || !isMild)
                .filter(fault -> phase == Phase.TRY || !fault.name().startsWith("DECLINE"))
                .filter(fault -> phase == Phase.CANCEL || fault != Fault.OTHER_BARRIER)
                .toList();
        faults.put(
            phase, Stream.generate(() -> pick(random, possible)).limit(random.nextInt(4)).toList());
      }
      Habit habit =
          pick(random, List.of(Habit.values()).subList(0, random.nextInt(5) == 0 ? 4 : 3));
      return new Plan(
          seed,
          shape,
          random.nextInt(ClientKind.values().length + 1),
          habit,
          shape != Shape.PIVOT && random.nextBoolean(),
          faults);
    }

    private static <T> T pick(SplittableRandom random, List<T> values) {
      return values.get(random.nextInt(values.size()));
    }

    boolean isHarmless() {
      return habit != Habit.NEVER_SENDS
          && faults.values().stream().flatMap(List::stream).allMatch(Fault::isHarmless);
    }
  }

  record Result(Plan plan, Outcome<?> outcome, List<String> bookings) {
    boolean isWrong() {
      return switch (outcome) {
        case Outcome.Done<?> done ->
            !bookings.equals(
                plan.shape() == Shape.TCC ? List.of("TRY", "CONFIRM") : List.of("TRY"));
        case Outcome.Undone<?> undone ->
            !bookings.isEmpty() && !bookings.equals(List.of("TRY", "CANCEL"));
        default -> false;
      };
    }

    boolean isEnded() {
      return outcome instanceof Outcome.Done || outcome instanceof Outcome.Undone;
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class NoBeans {}

  @TempDir Path directory;
  private final Applications applications = new Applications();
  private final ApplicationContext context = applications.start(NoBeans.class);
  private final Clients clients = new Clients(context);

  @AfterEach
  void close() {
    applications.close();
  }

  @Test
  @Tag("extended")
  void guarded_outcomes_agree_with_the_participant() throws Exception {
    check(300);
  }

  @Test
  @Tag("long")
  void ten_thousand_guarded_outcomes_agree_with_the_participant() throws Exception {
    check(10_000);
  }

  @Test
  @Tag("extended")
  void the_same_faults_mislead_unchecked_steps() throws Exception {
    assertThat(run(300, false)).anyMatch(Result::isWrong);
  }

  private void check(int seeds) throws Exception {
    List<Result> results = run(seeds, true);

    assertThat(results).filteredOn(Result::isWrong).isEmpty();
    assertThat(results)
        .filteredOn(result -> result.plan().isHarmless() && !result.isEnded())
        .isEmpty();
  }

  private List<Result> run(int seeds, boolean isGuarded) throws Exception {
    try (var bank = new UnreliableBank(context.getBean(DataSource.class));
        var direct =
            HttpParticipant.builder(bank.url("/proxy")).connectTimeout(LONG).timeout(LONG).build();
        var sagaLog = FileTransactionLog.open(directory.resolve("sagas"));
        var tccLog = FileTransactionLog.open(directory.resolve("tcc"))) {
      Step.Call<Long> call = (step, seed) -> send(bank, direct, step.branch(), Plan.of(seed));
      var undoable = saga(Shape.COMPENSATABLE, call, isGuarded);
      var pivot = saga(Shape.PIVOT, call, isGuarded);
      var plain =
          Participant.named("charge", Codec.of(Long.class), Codec.bytes())
              .calls((ref, seed) -> send(bank, direct, ref, Plan.of(seed)))
              .on(new Terms(LONG, RETRY, RETRY));
      var charge = isGuarded ? plain.guarded() : plain;
      try (var sagas = SagaCoordinator.open(sagaLog, undoable, pivot);
          var tcc = TccCoordinator.open(tccLog, charge)) {
        return runAll(
            seeds,
            bank,
            (plan, id) ->
                switch (plan.shape()) {
                  case COMPENSATABLE -> sagas.run(undoable, id, plan.seed());
                  case PIVOT -> sagas.run(pivot, id, plan.seed());
                  case TCC ->
                      tcc.run(
                          id,
                          LONG,
                          Codec.of(Long.class),
                          scope -> {
                            scope.reserve(charge, plan.seed());
                            ship(plan.seed());
                            return plan.seed();
                          });
                });
      }
    }
  }

  private interface Coordinators {
    Outcome<?> run(Plan plan, TxId id) throws Exception;
  }

  private static List<Result> runAll(int seeds, UnreliableBank bank, Coordinators coordinators)
      throws Exception {
    Long only = Long.getLong("quorate.seed");
    List<Callable<Result>> tasks =
        (only == null ? LongStream.rangeClosed(1, seeds) : LongStream.of(only))
            .mapToObj(Plan::of)
            .<Callable<Result>>map(plan ->
                () -> {
                  String id = Long.toString(plan.seed());
                  plan.faults().forEach((phase, faults) -> bank.script(id, phase, faults));
                  return new Result(plan, coordinators.run(plan, new TxId(id)), bank.bookings(id));
                })
            .toList();
    List<Result> results = new ArrayList<>();
    try (var callers = Executors.newFixedThreadPool(32)) {
      for (Future<Result> result : callers.invokeAll(tasks)) {
        results.add(result.get());
      }
    }
    System.out.printf(
        "seeds 1 to %d: %s%n",
        seeds,
        results.stream()
            .collect(
                Collectors.groupingBy(
                    result ->
                        result.isWrong() ? "wrong" : result.outcome().getClass().getSimpleName(),
                    TreeMap::new,
                    Collectors.counting())));
    return results;
  }

  private static SagaDefinition<Long> saga(Shape shape, Step.Call<Long> call, boolean isGuarded) {
    var steps = Step.on(Long.class);
    var charge =
        (shape == Shape.PIVOT
                ? steps.pivotCall("charge", Codec.nothing(), call)
                : steps.compensatableCall(
                    "charge", Codec.nothing(), call, (step, seed, done) -> call.run(step, seed)))
            .retry(RETRY)
            .undoRetry(RETRY)
            .timeout(LONG);
    var saga =
        SagaDefinition.named(shape.name(), 1, Long.class)
            .then(isGuarded ? charge.guarded() : charge);
    return (shape == Shape.PIVOT
            ? saga
            : saga.then(steps.pivot("ship", (step, seed) -> ship(seed))))
        .build();
  }

  private static void ship(long seed) {
    if (Plan.of(seed).isSoldOut()) {
      throw new Refusal("sold out");
    }
  }

  private Verdict send(UnreliableBank bank, HttpParticipant direct, BranchRef ref, Plan plan) {
    if (plan.habit() == Habit.NEVER_SENDS
        && ref.phase() == List.of(Phase.values()).get((int) (plan.seed() % 3))) {
      return OK;
    }
    for (int left = plan.habit() == Habit.REPEATS ? 1 : 0; ; left--) {
      try {
        if (plan.client() < ClientKind.values().length) {
          clients.post(List.of(ClientKind.values()).get(plan.client()), bank.url("/proxy"), "lamp");
          return OK;
        }
        Verdict verdict = direct.call(ref, new byte[0]);
        if (left == 0 || verdict instanceof Verdict.Ok) {
          return plan.habit() == Habit.FALLBACK ? OK : verdict;
        }
      } catch (RuntimeException failed) {
        if (plan.habit() == Habit.FALLBACK) {
          return OK;
        }
        if (left == 0) {
          throw failed;
        }
      }
    }
  }
}
