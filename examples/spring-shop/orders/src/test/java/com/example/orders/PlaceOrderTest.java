package com.example.orders;

import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.verify;

import io.quorate.core.tx.Refusal;
import io.quorate.saga.SagaDefinition;
import io.quorate.spring.AssumeReceipts;
import io.quorate.spring.AutoConfigureSagas;
import io.quorate.spring.SagaCrashPoints;
import io.quorate.spring.Sagas;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@SpringJUnitConfig(PlaceOrder.class)
@TestPropertySource(properties = "quorate.receipts=required")
@AutoConfigureSagas
@AssumeReceipts
class PlaceOrderTest {
  private final Order order = new Order("order-1", "alice", 1_000);

  @MockitoBean Payments payments;
  @MockitoBean OrderRepository orders;
  @Autowired SagaDefinition<Order> placeOrder;

  @Test
  void a_refused_capture_releases_the_hold(@Autowired Sagas sagas) {
    doThrow(new Refusal("over the limit")).when(payments).capture(order);

    sagas.start(placeOrder, order.id(), order);

    verify(payments).release(order);
    verify(orders).finish(order.id(), "capture refused: over the limit");
  }

  @Test
  void an_order_survives_a_crash_at_any_point(@Autowired SagaCrashPoints crashes) {
    crashes
        .of(placeOrder, order)
        .performing(() -> clearInvocations(payments, orders), () -> {})
        .faultsMax(1)
        .exhaust();
  }
}
