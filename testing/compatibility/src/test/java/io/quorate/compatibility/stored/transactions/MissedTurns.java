package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.waitUntil;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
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
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * Records with the causes of a missed turn and of unfinished work. Their clock is in 2020.
 *
 * <ul>
 *   <li>A batch of refused orders whose refunds hang, so that some have missed their turn.
 *   <li>The saga {@code slow}, whose charge met unfinished work until its retry window ended.
 *   <li>The TCC transaction {@code trip}, whose confirm has met unfinished work 25 times. After the
 *       restart it meets it once more, with the writer's wording of the reason.
 * </ul>
 */
public final class MissedTurns implements Store {
  private static final TccConfig TCC = TccConfig.defaults().withRuntime(Logs.RUNTIME);
  private static final Duration LONG = Duration.ofHours(1);
  private static final Retry QUICK =
      Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(1)).attempts(1000);
  private static final List<TxId> BATCH =
      IntStream.range(0, 64).mapToObj(i -> new TxId("refused/" + i)).toList();
  private static final TxId SLOW = new TxId("slow");
  private static final TxId TRIP = new TxId("trip");
  private static final Verdict OK = new Verdict.Ok(new byte[0]);
  private static final String UNFINISHED =
      "an earlier call may still be in progress: the work of 1#pay/TRY committed before it"
          + " finished";

  private final Map<TxId, List<String>> received = new ConcurrentHashMap<>();

  private List<String> calls(TxId id) {
    return received.computeIfAbsent(id, any -> new CopyOnWriteArrayList<>());
  }

  private SagaDefinition<String> refused(Duration timeout) {
    var steps = Step.on(String.class);
    var pay =
        steps
            .compensatable("pay", (call, item) -> {}, this::refund)
            .timeout(timeout)
            .retryWindow(Duration.ZERO)
            .retry(QUICK)
            .undoRetry(QUICK);
    Step.Work<String> refuse =
        (call, item) -> {
          throw new Refusal("sold out");
        };
    var ship = steps.pivot("ship", refuse).timeout(LONG);
    return SagaDefinition.named("refused", 1, String.class).then(pay).then(ship).build();
  }

  private void refund(StepContext call, String item) {
    String kind = call.isRepeat() ? "a repeated refund" : "a first refund";
    calls(call.tx()).add(kind + " for " + call.undoReason().orElseThrow());
  }

  private SagaDefinition<String> slow() {
    var pay =
        Step.on(String.class)
            .pivotCall("pay", Codec.nothing(), this::charge)
            .timeout(LONG)
            .retryWindow(Duration.ZERO)
            .retry(Retry.exponential(LONG, LONG).attempts(3));
    return SagaDefinition.named("slow", 1, String.class).then(pay).build();
  }

  private Verdict charge(StepContext call, String item) {
    calls(SLOW).add("charge " + call.attempt() + (call.isRepeat() ? ", a repeat" : ""));
    return OK;
  }

  private Participant<String, String> seats() {
    return Participant.named("seats", Codec.string(), Codec.string())
        .calls((ref, seat) -> ref.phase() == Phase.TRY ? OK : confirm(ref))
        .retryWindow(Duration.ZERO)
        .on(new Terms(LONG, QUICK, QUICK));
  }

  private Verdict confirm(BranchRef ref) {
    calls(TRIP).add(ref.phase() + " " + ref.attempt());
    return calls(TRIP).size() == 1 ? new Verdict.Unknown(UNFINISHED) : OK;
  }

  private String end(TxId id, Callable<Outcome<?>> outcome) throws Exception {
    waitUntil(id + " ends", () -> !(outcome.call() instanceof Outcome.Pending));
    return "%s after %s".formatted(outcome.call().getClass().getSimpleName(), calls(id));
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    try (var log = FileTransactionLog.open(fixture.directory.resolve("sagas"), Logs.FILES)) {
      try (var sagas = SagaCoordinator.open(log, Logs.RUNTIME, refused(LONG), slow())) {
        Map<String, Integer> ends = new TreeMap<>();
        for (TxId id : BATCH) {
          ends.merge(end(id, () -> sagas.outcome(id).get()), 1, Integer::sum);
        }
        ends.forEach((end, count) -> fixture.report(count + " of the batch end " + end));
        fixture.report("slow ends " + end(SLOW, () -> sagas.outcome(SLOW).get()));
      }
    }
    try (var log = FileTransactionLog.open(fixture.directory.resolve("tcc"), Logs.FILES)) {
      try (var tcc = TccCoordinator.open(log, TCC, seats())) {
        fixture.report("trip ends " + end(TRIP, () -> tcc.outcome(TRIP).get()));
      }
    }
  }
}
