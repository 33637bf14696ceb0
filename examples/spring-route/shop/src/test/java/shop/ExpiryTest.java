package shop;

import io.quorate.saga.TestSagas;
import io.quorate.spring.AssumeReceipts;
import io.quorate.spring.AutoConfigureSagas;
import io.quorate.spring.Sagas;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest(
    classes = {OrderSagaV4.class, Approvals.class},
    properties = {"logging.level.root=error", "spring.main.banner-mode=off"})
@AutoConfigureSagas
@AssumeReceipts
class ExpiryTest {
  @MockitoBean Orders orders;
  @MockitoBean PaymentClient payments;

  @Test
  void an_unapproved_order_is_released(@Autowired Sagas sagas, @Autowired TestSagas clock) {
    var order = new Order("1", 200);
    sagas.start(sagas.definition("order", Order.class), "1", order);
    clock.advance(Duration.ofDays(3));

    Mockito.verify(orders).release(order);
    var outcome = sagas.outcome("1").orElseThrow();
    System.out.println("after three days: " + outcome.getClass().getSimpleName());
  }
}
