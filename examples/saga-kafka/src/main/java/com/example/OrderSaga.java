package com.example;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.codec.Codec;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.apache.kafka.clients.producer.Producer;

/** Charges the customer through Kafka, ships the item, and records the outcome. */
record OrderSaga(Producer<String, byte[]> producer, DataSource database) {
  private static final Barrier BARRIER = Barrier.postgres();

  SagaDefinition<Order> definition() {
    var steps = Step.on(Order.class);
    var charge =
        steps
            .request("charge", String.class, this::send, (call, order, result) -> send(call, order))
            .replyTimeout(Duration.ofMinutes(1))
            .retry(Retry.exponential(Duration.ofSeconds(1), Duration.ofSeconds(30)).attempts(20));
    var finish = steps.retriable("finish", (call, order) -> finish(call, order, charge));
    return SagaDefinition.named("order", 1, Order.class)
        .guarded()
        .then(charge)
        .then(steps.pivotCall("ship", Codec.nothing(), this::ship))
        .onEnd(finish.unchecked()) // An idempotent update, without a barrier.
        .build();
  }

  /** Waits for the broker's acknowledgement. The branch's phase selects charge or refund. */
  private void send(StepContext call, Order order) throws Exception {
    producer.send(Messages.request(call.branch(), order)).get();
  }

  private Verdict ship(StepContext call, Order order) {
    var work =
        SqlChanges.change(
                "update stock set free = free - 1 where item = ? and free > 0", order.item())
            .orRefuse("sold out")
            .then("insert into shipment values (?, ?)", order.id(), order.item());
    return BARRIER.execute(database, call.branch(), work);
  }

  private void finish(StepContext call, Order order, Step<Order, String> charge)
      throws SQLException {
    String sql = "update orders set status = ?, receipt = ?, reason = ? where id = ?";
    try (var connection = database.getConnection();
        var update = connection.prepareStatement(sql)) {
      update.setString(1, call.undoReason().isEmpty() ? "done" : "undone");
      update.setString(2, call.optionalResult(charge).orElse(null));
      update.setString(3, call.undoReason().orElse(null));
      update.setString(4, order.id());
      update.executeUpdate();
    }
  }
}
