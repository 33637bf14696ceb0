package com.example.orders;

import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Holds the money and then captures it. If the capture is refused, the hold is released. */
@Configuration
class PlaceOrder {
  private static final Logger LOG = LoggerFactory.getLogger(PlaceOrder.class);

  @Bean
  SagaDefinition<Order> placeOrderSaga(Payments payments, OrderRepository orders) {
    Steps<Order> steps = Step.on(Order.class);
    // This update is idempotent by itself, so it has no barrier that could issue a receipt.
    Step<Order, Void> finish =
        steps.retriable(
            "finish",
            (call, order) -> {
              String status = call.undoReason().orElse("paid");
              LOG.info("order {}: {}", order.id(), status);
              orders.finish(order.id(), status);
            });
    return SagaDefinition.named("place-order", 1, Order.class)
        .tag("customer", Order::customer)
        .then(
            steps.compensatable(
                "hold",
                (call, order) -> payments.hold(order),
                (call, order) -> payments.release(order)))
        .then(steps.pivot("capture", (call, order) -> payments.capture(order)))
        .onEnd(finish.unchecked())
        .build();
  }
}
