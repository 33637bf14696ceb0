package io.quorate.compatibility.stored.transactions;

import static io.quorate.testsupport.Await.await;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.tcc.Participant;
import io.quorate.tcc.Resource;
import io.quorate.tcc.TccCall;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import io.quorate.tcc.TccResults;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** TCC transactions that have ended, are parked, or were interrupted while trying or confirming. */
public record TccStore(Backend backend) implements Store {
  private static final Retry TWICE =
      Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(1)).attempts(2);

  /** The input of a branch determines how it behaves. */
  private record Warehouse(Fixture fixture) implements Resource<String, String> {
    @Override
    public String reserve(TccCall<String> call, String input) {
      fixture.called(call.key(), "reserve", input);
      fixture.stallIf(input.equals("slow-try"));
      if (input.equals("refused")) {
        throw new Refusal("sold out");
      }
      return "receipt of " + input;
    }

    @Override
    public void confirm(TccCall<String> call, String input) throws IOException {
      if (input.equals("slow-confirm")) {
        fixture.stallIf(true);
        fixture.called(call.key(), "started", call.branch().startedAt());
      }
      fixture.called(call.key(), "confirm", input, call.held());
      if (fixture.isWriting && input.equals("failing")) {
        throw new IOException("offline");
      }
    }

    @Override
    public void cancel(TccCall<String> call, String input) {
      fixture.called(call.key(), "cancel", input, call.held());
    }
  }

  private static Participant<String, String> participant(Fixture fixture) {
    return Participant.named("stock", String.class, String.class)
        .local(new Warehouse(fixture))
        .on(new Terms(Fixture.LONG, Retry.never(), TWICE));
  }

  private TccCoordinator open(Fixture fixture, Participant<?, ?> stock) throws Exception {
    var config = TccConfig.defaults().withRuntime(Backend.runtime()).withOutcomeWait(Fixture.LONG);
    return fixture.closing(TccCoordinator.open(backend.log(fixture), config, stock));
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    var stock = participant(fixture);
    TccCoordinator tcc = open(fixture, stock);
    tcc.run(
        new TxId("done"), Fixture.LONG, Codec.string(), tx -> "with " + tx.reserve(stock, "lamp"));
    tcc.run(new TxId("undone"), Fixture.LONG, stock.with("refused"));
    tcc.run(new TxId("parked"), Fixture.LONG, stock.with("failing"));
    tcc.run(new TxId("resolved"), Fixture.LONG, stock.with("failing"));
    Transactions.resolve(tcc.operator(), "resolved", "stock", Resolution.Action.TAKE_AS_DONE);
    var unused = tcc.runAsync(new TxId("confirming"), Fixture.LONG, stock.with("slow-confirm"));
    fixture.awaitStalled(1);
    unused =
        tcc.runAsync(
            new TxId("trying"),
            Fixture.LONG,
            stock.with("desk").as("left"),
            stock.with("slow-try").as("right"));
    fixture.awaitStalled(1);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    var stock = participant(fixture);
    TccCoordinator tcc = open(fixture, stock);
    Operator operator = tcc.operator();
    for (String id : List.of("done", "undone", "resolved", "confirming", "trying")) {
      Transactions.reportEnded(fixture, operator, id);
    }
    Transactions.report(fixture, operator, "parked");
    operator.resolve(
        new TxId("parked"), new Resolution("stock", Resolution.Action.RETRY, "bob", "repaired"));
    await().until(() -> operator.show(new TxId("parked")).orElseThrow().isEnded());
    if (tcc.outcome(new TxId("done")).orElseThrow() instanceof Outcome.Done<TccResults> done) {
      fixture.report("value", done.value().value(Codec.string()));
    }
    if (tcc.outcome(new TxId("resolved")).orElseThrow() instanceof Outcome.Done<TccResults> done) {
      fixture.report("result", done.value().answer("stock", stock));
    }
    fixture.reportCalls();
  }
}
