package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.get;
import static io.quorate.compatibility.stored.Readers.waitUntil;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.telemetry.TxTelemetry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.JacksonCodecs;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.core.tx.search.TransactionSearch;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.SagaResults;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.Steps;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Sagas in every kind of wait, with tags and a trace context. */
public final class Waits implements Store {

  private static final Duration LONGEST = Duration.ofDays(3_650);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String TRACE = "0123456789abcdef0123456789abcdef";
  private static final String REFUSED = "no carrier";
  private static final String CANCELLED = "customer left";

  record Line(String sku, int pieces) {}

  record Order(String customer, long cents, List<Line> lines) {}

  record Approval(String by) {}

  private final Map<String, String> received = new ConcurrentSkipListMap<>();
  private final Steps<Order> steps = Step.on(Order.class);
  final Step<Order, Approval> approval = steps.await("approval", Approval.class, LONGEST);
  private final Step<Order, String> charge =
      steps
          .request(
              "charge",
              String.class,
              (call, in) -> receive(call, call.optionalResult(approval)),
              (call, in, receipt) -> receive(call, receipt))
          .replyTimeout(LONGEST);
  private final Step<Order, String> offer =
      steps.await("offer", String.class, Duration.ofMillis(100)).orElse("list price");
  private final Step<Order, Void> years = steps.sleep("years", LONGEST);

  final SagaDefinition<Order> order =
      SagaDefinition.named("order", 1, Order.class)
          .tag("customer", Order::customer)
          .tag("cents", Order::cents)
          .forEach(
              "line",
              Order::lines,
              Step.on(Line.class)
                  .compensatable("reserve", this::receive, this::receive)
                  .timeout(HOUR))
          .then(approval.when(this::isLarge))
          .then(charge)
          .then(steps.pivot("ship", (call, in) -> receive(call, call.result(charge))))
          .onEnd(
              steps
                  .retriable(
                      "mail", (call, in) -> receive(call, call.undoReason().map(Waits::ownWords)))
                  .timeout(HOUR))
          .build();
  private final SagaDefinition<Order> quote =
      SagaDefinition.named("quote", 1, JacksonCodecs.of(new JsonMapper(), Order.class))
          .then(offer)
          .then(approval)
          .then(steps.pivot("send", (call, in) -> receive(call, call.result(offer) + " for " + in)))
          .build();
  private final SagaDefinition<Order> reminder =
      SagaDefinition.named("reminder", 1, Order.class)
          .then(steps.sleep("seconds", Duration.ofSeconds(8)))
          .then(steps.pivot("remind", this::receive))
          .build();
  private final SagaDefinition<Order> renamed =
      lease(2, "keep")
          .migrate(Migration.<Order>from(1).rename("hold", "keep").keep("approval", "years"))
          .build();

  private final Backend backend;

  /** Creates the reader for a log on that backend. */
  public Waits(Backend backend) {
    this.backend = backend;
  }

  private SagaBuilder<Order> lease(int version, String first) {
    return SagaDefinition.named("lease", version, Order.class)
        .then(steps.compensatable(first, this::receive, this::receive))
        .then(approval)
        .then(years);
  }

  SagaDefinition<?>[] all() {
    return new SagaDefinition<?>[] {order, quote, reminder, renamed};
  }

  /** Returns the options of the coordinator, which continues the stored traces. */
  RuntimeConfig config() {
    return Logs.RUNTIME
        .withLease(Duration.ofSeconds(60))
        .withObserver(TxTelemetry.of(OpenTelemetrySdk.builder().build()));
  }

  static Order input(long cents) {
    return new Order(
        cents > 100 ? "\u00c9mile = 'E'" : "ann",
        cents,
        List.of(new Line("lamp", 2), new Line("sofa", 1)));
  }

  private boolean isLarge(StepContext call, Order in) {
    received.put(call.tx() + " condition", "asked");
    return in.cents() > 100;
  }

  private void receive(StepContext call, Object payload) {
    boolean isTraced = Span.current().getSpanContext().getTraceId().equals(TRACE);
    received.put(call.key(), payload + (isTraced ? ", in the caller's trace" : ""));
    String key = call.key();
    if (key.equals("order/refund#ship/TRY")) {
      throw new Refusal(REFUSED);
    }
  }

  /** Extracts the application's own words from a reason, because the rest may be reworded. */
  private static String ownWords(String text) {
    return Stream.of(REFUSED, CANCELLED).filter(text::contains).findFirst().orElse("nothing said");
  }

  private static void awaitEnd(SagaCoordinator sagas, TxId id) throws Exception {
    waitUntil(id + " ends", () -> Orders.status(sagas.operator(), id) != TxHead.Status.OPEN);
  }

  /** Returns the key that the messages in flight carry. */
  private static String key(String id, Phase phase) {
    return id + "#charge/" + phase;
  }

  private static Verdict ok(String result) {
    return new Verdict.Ok(result.getBytes(UTF_8));
  }

  private void answer(SagaCoordinator sagas, String id, Verdict verdict) throws Exception {
    waitUntil(id + " sends its request", () -> received.containsKey(key(id, Phase.TRY)));
    assertThat(sagas.reply(key(id, Phase.TRY), verdict))
        .as(String.valueOf(id + " takes no reply"))
        .isTrue();
  }

  /** Reports the stored state of every saga, and the results of searches. */
  void reportStored(TransactionLog log, Fixture fixture) throws Exception {
    TransactionSearch search = TransactionSearch.of(log);
    for (TxSummary each : search.find(TxQuery.all(), 100)) {
      TxHead head = each.head();
      fixture.report(
          "%s is %s at %d, began %s, due %s, tags %s"
              .formatted(
                  each.id(),
                  head.status(),
                  head.seq(),
                  head.startedAt(),
                  head.due(),
                  new TreeMap<>(each.tags())));
    }
    for (TxQuery query :
        List.of(
            TxQuery.all().tag("customer", input(500).customer()),
            TxQuery.all()
                .tag("customer", "ann")
                .tag("cents", "5")
                .statuses(Set.of(TxHead.Status.OPEN)),
            TxQuery.all().definition("quote").startedFrom(Instant.EPOCH))) {
      fixture.report(
          "a search finds " + search.find(query, 100).stream().map(TxSummary::id).toList());
    }
  }

  /** Ends every wait, and reports the outcomes and the calls to the participants. */
  void finish(SagaCoordinator sagas, Fixture fixture) throws Exception {
    awaitEnd(sagas, new TxId("reminder/timer"));
    TxId sleeper = new TxId("lease/renamed");
    fixture.report(
        "the long timer is still due " + sagas.operator().show(sleeper).orElseThrow().head().due());
    get(sagas.cancel(sleeper, CANCELLED));
    get(sagas.cancel(new TxId("order/cancel"), CANCELLED));
    for (String id : List.of("order/signal", "quote/timed-out", "order/early", "order/done")) {
      try {
        sagas.signal(new TxId(id), approval, new Approval("bob, after the kill"));
        fixture.report(id + " takes a signal");
      } catch (RequestRefusedException refused) {
        fixture.report(id + " refuses another signal");
      }
    }
    sagas.reply(key("order/reply", Phase.TRY), ok("receipt 3"));
    sagas.reply(key("order/refund", Phase.CANCEL), ok(""));
    for (TxSummary each : sagas.find(TxQuery.all(), 100)) {
      if (each.id().value().matches("order/(signal|early|running|undelivered)")) {
        answer(sagas, each.id().value(), ok("receipt 4"));
      }
      awaitEnd(sagas, each.id());
      String end =
          switch (sagas.outcome(each.id()).orElseThrow()) {
            case Outcome.Done<SagaResults> done ->
                "done: %s %s".formatted(done.value().of(approval), done.value().of(charge));
            case Outcome.Undone<SagaResults> undone -> "undone: " + ownWords(undone.why());
            case Outcome<SagaResults> other -> other.toString();
          };
      fixture.report(each.id() + " ends " + end);
    }
    received.forEach((key, payload) -> fixture.report(key + ": " + payload));
  }

  /** On PostgreSQL, two replicas wrote the sagas, and left a signal undelivered. */
  @Override
  public void read(Fixture fixture) throws Exception {
    TransactionLog log = Logs.open(backend, fixture, true);
    reportStored(log, fixture);
    try (SagaCoordinator sagas =
        backend == Backend.POSTGRESQL
            ? SagaCoordinator.share((JdbcTransactionLog) log, config(), all())
            : SagaCoordinator.open(log, config(), all())) {
      waitUntil("the coordinator holds the log", sagas::holdsLog);
      finish(sagas, fixture);
    }
  }
}
