package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.waitUntil;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.core.tx.runtime.SetAsideTransaction;
import io.quorate.core.tx.runtime.TransactionView;
import io.quorate.core.tx.search.TransactionSearch;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.SagaResults;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import io.quorate.tcc.TccResults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and finishes sagas and TCC transactions in every state, on any log. */
public final class Orders {

  private static final Pattern OWN_WORDS =
      Pattern.compile("no, said \\w+|no route to \\w+|it was taken back by hand");

  private Orders() {}

  static RuntimeConfig config() {
    return Logs.RUNTIME.withPollInterval(Duration.ofMillis(50));
  }

  /** Extracts the application's own words from a reason, because the rest may be reworded. */
  private static String ownWords(String text) {
    Matcher found = OWN_WORDS.matcher(text);
    return found.find() ? '"' + found.group() + '"' : "nothing said";
  }

  /** Finishes all sagas, and reports their outcomes and the calls to the participants. */
  private static void finishSagas(TransactionLog log, List<TxHead> heads, Fixture fixture)
      throws Exception {
    CallRecorder calls = new CallRecorder();
    Shop shop = new Shop(calls);
    try (SagaCoordinator sagas = SagaCoordinator.open(log, config(), shop.all())) {
      for (String name : end(heads, sagas.operator(), "saga/", fixture)) {
        SagaDefinition<?> saga =
            switch (name) {
              case "saga/parked", "saga/resolved", "saga/taken" -> shop.deliver;
              case "saga/late" -> shop.quote;
              default -> shop.placeOrder;
            };
        fixture.report(
            "%s was given %s"
                .formatted(name, sagas.input(saga, new TxId(name)).orElseThrow())
                .replace("\n", "\\n"));
        Outcome<SagaResults> outcome = sagas.outcome(new TxId(name)).orElseThrow();
        fixture.report(
            name
                + " ends "
                + describe(
                    outcome,
                    results ->
                        "hold=%s authorize=%s capture=%s ship=%s"
                            .formatted(
                                results.of(shop.hold),
                                results.of(shop.authorize),
                                results.of(shop.capture),
                                results.of(shop.ship).map(HexFormat.of()::formatHex))));
      }
    }
    calls.received().forEach(fixture::report);
  }

  /** Finishes all TCC transactions, and reports their outcomes and calls. */
  private static void finishReservations(TransactionLog log, List<TxHead> heads, Fixture fixture)
      throws Exception {
    CallRecorder calls = new CallRecorder();
    Bank bank = new Bank(calls);
    TccConfig config = TccConfig.defaults().withRuntime(config());
    try (TccCoordinator tcc = TccCoordinator.open(log, config, bank.all())) {
      for (String name : end(heads, tcc.operator(), "tcc/", fixture)) {
        Outcome<TccResults> outcome = tcc.outcome(new TxId(name)).orElseThrow();
        fixture.report(
            name
                + " ends "
                + describe(
                    outcome,
                    results ->
                        name.equals("tcc/talk")
                            ? results.value(Codec.string())
                            : "giver=%s taker=%s notary=%s"
                                .formatted(
                                    results.answer("giver", bank.giver),
                                    results.answer("taker", bank.taker),
                                    results
                                        .answer("notary", bank.notary)
                                        .map(HexFormat.of()::formatHex))));
      }
    }
    calls.received().forEach(fixture::report);
  }

  /** Waits for the transactions with a prefix, resolves the parked ones, and returns their IDs. */
  private static List<String> end(
      List<TxHead> heads, Operator operator, String prefix, Fixture fixture) throws Exception {
    List<String> names = new ArrayList<>();
    for (TxHead head : heads) {
      String name = head.tx().value();
      if (!name.startsWith(prefix)) {
        continue;
      }
      names.add(name);
      describe(operator.show(head.tx()).orElseThrow(), head, fixture);
      waitUntil(
          name + " ends or is parked",
          () -> {
            for (SetAsideTransaction each : operator.setAside(null, 100)) {
              if (each.tx().equals(head.tx())) {
                throw new IllegalStateException(name + " is set aside: " + each.why());
              }
            }
            return status(operator, head.tx()) != TxHead.Status.OPEN;
          });
      TransactionView view = operator.show(head.tx()).orElseThrow();
      if (view.head().status() == TxHead.Status.ENDED) {
        continue;
      }
      for (Standing.Branch branch : view.standing().branches()) {
        switch (branch.state()) {
          case PARKED ->
              operator.resolve(
                  head.tx(),
                  new Resolution(
                      branch.name(), Resolution.Action.RETRY, "bob", "all is well again"));
          case CONFLICT ->
              operator.resolve(
                  head.tx(),
                  new Resolution(
                      branch.name(),
                      view.standing().direction() == Outcome.Direction.BACKWARD
                          ? Resolution.Action.TAKE_AS_UNDONE
                          : Resolution.Action.TAKE_AS_DONE,
                      "bob",
                      "looked at it"));
          default -> {}
        }
      }
      waitUntil(name + " ends", () -> status(operator, head.tx()) == TxHead.Status.ENDED);
    }
    return names;
  }

  /** Describes the stored parts of an outcome. */
  static <R> String describe(Outcome<R> outcome, Function<R, String> value) {
    return switch (outcome) {
      case Outcome.Done<R> done -> "done: " + value.apply(done.value());
      case Outcome.Undone<R> undone -> "undone: " + ownWords(undone.why());
      case Outcome.Pending<R> open -> "pending " + open.direction() + ": " + open.waitingFor();
      case Outcome.Parked<R> parked ->
          "parked at %s after %d: %s"
              .formatted(parked.branch(), parked.attempts(), ownWords(parked.why()));
      case Outcome.Hazard<R> hazard -> "hazard: " + ownWords(hazard.facts().toString());
    };
  }

  static List<TxHead> heads(TransactionLog log) {
    return TransactionSearch.of(log).find(TxQuery.all(), 1000).stream()
        .map(TxSummary::head)
        .sorted(Comparator.comparing(head -> head.tx().value()))
        .toList();
  }

  static TxHead.Status status(Operator operator, TxId id) {
    return operator.show(id).orElseThrow().head().status();
  }

  /** Reports the stored state of every transaction, and then finishes it. */
  public static void read(TransactionLog log, Fixture fixture) throws Exception {
    List<TxHead> heads = heads(log);
    for (TxHead head : heads) {
      fixture.report(
          "%s is %s at %d, epoch %d, began %s, changed %s, due %s"
              .formatted(
                  head.tx(),
                  head.status(),
                  head.seq(),
                  head.epoch(),
                  head.startedAt(),
                  head.changedAt(),
                  head.due()));
    }
    finishSagas(log, heads, fixture);
    finishReservations(log, heads, fixture);
  }

  /** Reports a transaction's resolutions, and its branches unless they are still changing. */
  private static void describe(TransactionView view, TxHead left, Fixture fixture) {
    for (var decision : view.decisions()) {
      Resolution r = decision.resolution();
      fixture.report(
          "%s was decided at %s by %s: %s %s, for %s"
              .formatted(left.tx(), decision.at(), r.by(), r.action(), r.branch(), r.why()));
    }
    for (Standing.Branch branch :
        left.status() == TxHead.Status.OPEN
            ? List.<Standing.Branch>of()
            : view.standing().branches()) {
      fixture.report(
          "%s branch %s after %s: %s, %d attempts, undoable %s, %s"
              .formatted(
                  left.tx(),
                  branch.name(),
                  new TreeSet<>(branch.after()),
                  branch.state(),
                  branch.attempts(),
                  branch.undoable(),
                  ownWords(branch.detail())));
    }
  }
}
