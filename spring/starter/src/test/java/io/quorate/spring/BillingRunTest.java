package io.quorate.spring;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.testsupport.Scaled;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** The billing run of the guide to batches, which shares a default pool with customers' orders. */
@Tag("extended")
@Tag("scaled")
class BillingRunTest {
  record Bill(String month, int customer) {}

  static class Invoices {
    private final JdbcTemplate jdbc;
    private final CompletableFuture<Boolean> isOpen = new CompletableFuture<>();
    private final AtomicInteger issues = new AtomicInteger();

    Invoices(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
    }

    void open() {
      isOpen.complete(true);
    }

    int issueCalls() {
      return issues.get();
    }

    @Branch(Phase.TRY)
    void issue(Bill bill) {
      isOpen.join();
      issues.incrementAndGet();
      jdbc.update(
          "insert into invoice select ?, ? from pg_sleep(0.2)", bill.month(), bill.customer());
    }

    @Branch(Phase.CANCEL)
    void withdraw(Bill bill) {
      jdbc.update(
          "delete from invoice where month = ? and customer = ?", bill.month(), bill.customer());
    }

    @Branch(Phase.TRY)
    void sell(String item) {
      jdbc.update("insert into sale values (?)", item);
    }
  }

  static class BillingRun {
    private final Sagas sagas;

    BillingRun(Sagas sagas) {
      this.sagas = sagas;
    }

    // #region batch-start
    @Transactional
    void start(String month, List<Integer> customers) {
      var billing = sagas.definition("billing", Bill.class);
      for (int customer : customers) {
        sagas.start(billing, "bill/" + month + "/" + customer, new Bill(month, customer));
      }
    }
    // #endregion
  }

  @Configuration(proxyBeanMethods = false)
  @Import({Invoices.class, BillingRun.class})
  static class Shop {
    @Bean
    SagaDefinition<String> order(Invoices invoices) {
      return SagaDefinition.named("order", 1, String.class)
          .then(Step.on(String.class).pivot("sell", (call, item) -> invoices.sell(item)))
          .build();
    }

    // #region batch-definition
    @Bean
    SagaDefinition<Bill> billing(Invoices invoices) {
      var anHour = Retry.forever().attempts(180);
      var invoice =
          Step.on(Bill.class)
              .compensatable(
                  "invoice",
                  (call, bill) -> invoices.issue(bill),
                  (call, bill) -> invoices.withdraw(bill))
              .retry(anHour)
              .atMost(6);
      return SagaDefinition.named("billing", 1, Bill.class).then(invoice).build();
    }
    // #endregion
  }

  @Test
  void all_bills_and_orders_are_done_without_a_retry() {
    int bills = Scaled.count(60, 5_000);
    List<Integer> customers = IntStream.range(0, bills).boxed().toList();
    try (var applications = new Applications()) {
      var context = applications.start(Shop.class, "quorate.receipts=required");
      JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
      Sagas sagas = context.getBean(Sagas.class);
      MeterRegistry meters = context.getBean(MeterRegistry.class);
      jdbc.execute(
          "create table invoice (month text, customer int); create table sale (item text)");

      context.getBean(BillingRun.class).start("2027-01", customers);
      await().until(() -> waiting(meters) > 50);
      context.getBean(Invoices.class).open();

      var order = sagas.definition("order", String.class);
      AtomicInteger orders = new AtomicInteger();
      await()
          .atMost(Duration.ofMinutes(20))
          .pollInterval(Duration.ofMillis(100))
          .until(() -> {
            String id = "order/" + orders.incrementAndGet();
            assertThat(sagas.run(order, id, "lamp", Duration.ofMinutes(2)))
                .isInstanceOf(Outcome.Done.class);
            return jdbc.queryForObject("select count(*) from invoice", int.class) == bills;
          });

      assertThat(customers)
          .map(customer -> Applications.awaitOutcome(sagas, "bill/2027-01/" + customer))
          .hasOnlyElementsOfType(Outcome.Done.class);
      assertThat(meters.find("quorate.tx.retries").counters()).isEmpty();
      assertThat(waiting(meters)).isZero();
      System.out.println(bills + " bills beside " + orders + " orders");
    }
  }

  @Test
  void every_customer_is_billed_once_after_errors_that_outlast_the_default_retries() {
    int bills = Scaled.count(12, 500);
    List<Integer> customers = IntStream.range(0, bills).boxed().toList();
    try (var applications = new Applications()) {
      var context = applications.start(Shop.class, "quorate.receipts=required");
      JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
      Sagas sagas = context.getBean(Sagas.class);
      Invoices invoices = context.getBean(Invoices.class);

      // Every call fails until the table exists. On a slow machine, time alone might not use up
      // the default of three attempts, so the errors also last for a number of calls.
      context.getBean(BillingRun.class).start("2027-01", customers);
      invoices.open();
      await()
          .pollDelay(Duration.ofSeconds(Scaled.count(0, 5)))
          .pollInterval(Duration.ofMillis(50))
          .atMost(Duration.ofMinutes(20))
          .until(() ->
              invoices.issueCalls() > 4 * bills
                  || sagas.outcome("bill/2027-01/0").orElseThrow() instanceof Outcome.Undone);
      jdbc.execute("create table invoice (month text, customer int)");

      customers.forEach(customer -> Applications.awaitOutcome(sagas, "bill/2027-01/" + customer));
      List<Integer> billed = jdbc.queryForList("select customer from invoice", Integer.class);
      System.out.println(billed.size() + " of " + bills + " customers billed after errors");
      assertThat(billed).containsExactlyInAnyOrderElementsOf(customers);
    }
  }

  private static double waiting(MeterRegistry meters) {
    return meters.find("quorate.tx.calls.waiting").gauges().stream()
        .mapToDouble(Gauge::value)
        .sum();
  }
}
