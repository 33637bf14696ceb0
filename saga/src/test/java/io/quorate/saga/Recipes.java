package io.quorate.saga;

import static java.time.Duration.ofDays;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogFullException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/** The programs that {@code docs/recipes.md} prints. The abstract methods are the application's. */
abstract class Recipes {
  Steps<String> steps = Step.on(String.class);

  // #region recipe-subscription
  record Renewal(long subscription, int attempt) {}

  SagaDefinition<Renewal> renewal(int version) {
    var steps = Step.on(Renewal.class);
    String sql =
        "update subscriptions set due = ?, attempt = attempt + 1 where id = ? and attempt = ?";
    Step.Work<Renewal> advance =
        (call, renewal) -> {
          boolean isPaid = call.undoReason().isEmpty();
          Instant due = now().plus(ofDays(isPaid ? 30 : 1));
          update(sql, due, renewal.subscription(), renewal.attempt());
        };
    return SagaDefinition.named("renewal", version, Renewal.class)
        .then(steps.pivot("charge", this::charge).atMost(6))
        .onEnd(steps.retriable("advance", advance).unchecked())
        .build();
  }

  void renewDue(SagaDefinition<Renewal> saga) throws SQLException, LogFullException {
    String due = "select id, attempt from subscriptions where active and due <= ?";
    for (Renewal each : query(due, now())) {
      sagas().start(saga, new TxId("renewal/" + each.subscription() + "/" + each.attempt()), each);
    }
  }

  // #endregion

  // #region recipe-reminders
  SagaDefinition<String> reminders() {
    return SagaDefinition.named("reminders", 1, String.class)
        .unchecked()
        .then(steps.sleep("wait", ofDays(2)))
        .then(steps.retriable("remind", ifUnanswered(this::remind)))
        .then(steps.sleep("wait-again", ofDays(3)))
        .then(steps.retriable("escalate", ifUnanswered(this::escalate)))
        .build();
  }

  Step.Work<String> ifUnanswered(Step.Work<String> mail) {
    return (call, order) -> {
      if (sagas().outcome(new TxId(order)).orElse(null) instanceof Outcome.Pending<?> pending
          && pending.waitingFor().contains("approval")) {
        mail.run(call, order);
      }
    };
  }

  Step<String, Void> ask() {
    Step.Work<String> start =
        (call, order) ->
            sagas().start(reminders(), new TxId(call.tx() + "/reminders"), call.tx().value());
    return steps.compensatable("ask", start, (call, order) -> {}).unchecked();
  }

  // #endregion

  // #region recipe-batch
  record Page(String run, long after) {
    TxId id() {
      return new TxId(run + "/" + after);
    }
  }

  record Ids(List<Long> all) {}

  SagaDefinition<Page> page() {
    var steps = Step.on(Page.class);
    var read = steps.retriable("read", Ids.class, (call, p) -> new Ids(idsAfter(p.after(), 100)));
    var send = Step.on(Long.class).retriable("send", this::send).parallelism(8);
    Step.Work<Page> startNext =
        (call, page) -> {
          List<Long> ids = call.result(read).all();
          if (ids.isEmpty()) {
            finish(call, page.run());
          } else {
            Page next = new Page(page.run(), ids.getLast());
            sagas().start(page(), next.id(), next);
          }
        };
    return SagaDefinition.named("page", 1, Page.class)
        .then(read.unchecked())
        .forEachComputed("row", (call, page) -> call.result(read).all(), send)
        .then(steps.retriable("next", startNext).unchecked())
        .build();
  }

  // #endregion

  abstract SagaCoordinator sagas();

  abstract Instant now();

  abstract List<Renewal> query(String sql, Object... values) throws SQLException;

  abstract void update(String sql, Object... values) throws SQLException;

  abstract void charge(StepContext call, Renewal renewal);

  abstract void remind(StepContext call, String order);

  abstract void escalate(StepContext call, String order);

  abstract List<Long> idsAfter(long after, int limit) throws SQLException;

  abstract void send(StepContext call, Long id);

  abstract void finish(StepContext call, String run);
}
