package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;

import io.quorate.core.tx.Refusal;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import io.quorate.spring.AssumeReceipts;
import io.quorate.spring.AutoConfigureSagas;
import io.quorate.spring.Sagas;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.server.ResponseStatusException;

/** Runs the shop's sagas with a payment service that fails, and with a rejected approval. */
@SpringBootTest(
    classes = {Shop.class, OrderSagasTest.Rejection.class},
    properties = {
      "spring.datasource.url=jdbc:h2:mem:shop;DATABASE_TO_LOWER=true",
      "logging.level.root=error",
      "spring.main.banner-mode=off"
    })
@AutoConfigureSagas
@AssumeReceipts
class OrderSagasTest {
  static class Rejection {
    @Bean
    SagaDefinition<Order> rejectable(Orders orders, PaymentClient payments, Approvals approvals) {
      var steps = Step.on(Order.class);
      Step.Work<Order> check =
          (call, order) -> {
            if (call.optionalResult(approvals.step).orElse("").equals("rejected")) {
              throw new Refusal("rejected");
            }
          };
      var decision = steps.compensatable("decision", check, (call, order) -> {}).unchecked();
      return SagaDefinition.named("rejectable", 1, Order.class)
          .then(steps.compensatable("reserve", orders::reserve, orders::release))
          .then(approvals.step.when((call, order) -> order.cents() > 100))
          .then(decision)
          .then(steps.pivot("charge", payments::charge))
          .onEnd(orders::finish)
          .build();
    }
  }

  @MockitoBean PaymentClient payments;
  @Autowired Map<String, SagaDefinition<Order>> definitions;
  @Autowired Sagas sagas;
  @Autowired TestSagas clock;
  @Autowired JdbcTemplate jdbc;
  @Autowired Shop shop;
  @Autowired Approvals approvals;

  @ParameterizedTest
  @ValueSource(strings = {"orderV2", "orderV3", "orderV4"})
  void an_order_is_done_after_half_an_hour_of_payment_errors(String bean) {
    Mockito.doThrow(new HttpServerErrorException(HttpStatus.INTERNAL_SERVER_ERROR))
        .when(payments)
        .charge(any(), any());
    place(bean, new Order(bean, 40));
    clock.advance(Duration.ofMinutes(30));
    assertThat(shop.show(bean)).contains("status=pending");

    Mockito.reset(payments);
    clock.advance(Duration.ofMinutes(1));

    assertThat(shop.show(bean)).contains("status=done, reserved=1");
  }

  @Test
  void the_rejecting_step_passes_an_order_that_needs_no_approval() {
    place("rejectable", new Order("small", 40));
    clock.advance(Duration.ofMinutes(1));

    assertThat(shop.show("small")).contains("status=done, reserved=1");
  }

  @ParameterizedTest
  @CsvSource({"sales, done, 1", "rejected, decision refused: rejected, 0"})
  void the_signal_decides_a_large_order(String signal, String status, int reserved) {
    place("rejectable", new Order(signal, 200));
    approvals.approve(signal, signal);

    assertThat(shop.show(signal)).contains("status=" + status + ", reserved=" + reserved);
  }

  @Test
  void the_second_approver_gets_409_and_the_first_can_repeat_the_approval() {
    place("orderV4", new Order("contested", 200));
    approvals.approve("contested", "sales");

    expectConflict("contested", "finance");
    approvals.approve("contested", "sales");

    assertThat(shop.show("contested")).contains("status=done, reserved=1");
  }

  @Test
  void an_approval_after_a_cancellation_gets_409() {
    place("orderV4", new Order("cancelled", 200));
    sagas.cancel("cancelled", "rejected");

    expectConflict("cancelled", "sales");
  }

  @Test
  void an_approval_after_the_timeout_gets_409() {
    place("orderV4", new Order("expired", 200));
    clock.advance(Duration.ofDays(4));

    expectConflict("expired", "sales");
  }

  private void expectConflict(String id, String manager) {
    assertThatThrownBy(() -> approvals.approve(id, manager))
        .isInstanceOfSatisfying(
            ResponseStatusException.class,
            refused -> assertThat(refused.getStatusCode()).isEqualTo(HttpStatus.CONFLICT));
  }

  private void place(String bean, Order order) {
    jdbc.update("insert into orders values (?, 'pending', 0, 0)", order.id());
    sagas.start(Objects.requireNonNull(definitions.get(bean)), order.id(), order);
  }
}
