package io.quorate.demo.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.database.Department;
import io.quorate.demo.wire.Placed;
import io.quorate.demo.wire.StandingReply;
import io.quorate.harness.Postgres;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the audit accepts consistent data and reports exactly the invariants that a corruption
 * breaks.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
final class AuditTest {

  /** The status of an idle order service, which has no unfinished transactions. */
  private static final StandingReply AT_REST = StandingReply.newBuilder().setUnfinished(0).build();

  private ShopFixture shop;

  @BeforeAll
  void start() throws Exception {
    shop = ShopFixture.create(Postgres.shared().url(Postgres.USER));
  }

  @BeforeEach
  void reset() throws SQLException {
    shop.reset();
  }

  private List<Finding> audit(StandingReply coordinator) throws SQLException {
    return Audit.of(shop.databases(), shop.answers(), ShopFixture.PLACED, coordinator);
  }

  private List<String> broken(StandingReply coordinator) throws SQLException {
    return audit(coordinator).stream()
        .filter(finding -> !finding.holds())
        .map(Finding::promise)
        .toList();
  }

  @Test
  void without_a_replica_that_responds_nothing_shows_that_all_transactions_have_ended()
      throws SQLException {
    assertThat(audit(StandingReply.getDefaultInstance()))
        .filteredOn(finding -> !finding.holds())
        .singleElement()
        .asString()
        .contains("unknown unfinished");
  }

  @Test
  void consistent_data_satisfies_every_invariant() throws SQLException {
    assertThat(audit(AT_REST)).hasSize(19).allMatch(Finding::holds);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          money appears in an account | PAYMENT | update account set balance = balance + 1 where customer = 1 | money is conserved; every account agrees with its entries
          money changes the account   | PAYMENT | update account set balance = balance + 1 - 2 * (customer - 1) | every account agrees with its entries
          a till is robbed            | PAYMENT | update till set cents = cents - 1 where number = 1 | money is conserved; the tills hold the captured payments
          captured twice              | PAYMENT | insert into entry (order_id, customer, kind, cents) values ('done', 1, 'capture', 100); update till set cents = cents + 100 where number = 1 | no money is left authorized; no effect happened twice; done orders are paid, picked and shipped exactly once
          authorized twice            | PAYMENT | insert into entry (order_id, customer, kind, cents) values ('done', 1, 'authorize', 100); update account set balance = balance - 100 where customer = 1 | no money is left authorized; no effect happened twice; done orders are paid, picked and shipped exactly once
          a void is lost              | PAYMENT | delete from entry where kind = 'void'; update account set balance = balance - 50 where customer = 2 | no money is left authorized; undone orders have no effect left
          voided twice                | PAYMENT | insert into entry (order_id, customer, kind, cents) values ('undone', 2, 'void', 50); update account set balance = balance + 50 where customer = 2 | no money is left authorized; no effect happened twice; undone orders have no effect left
          captured too much           | PAYMENT | update entry set cents = 101 where order_id = 'done'; update account set balance = balance - 1 where customer = 1; update till set cents = cents + 1 where number = 1 | done orders are paid, picked and shipped exactly once
          paid though undone          | PAYMENT | delete from entry where kind = 'void'; insert into entry (order_id, customer, kind, cents) values ('undone', 2, 'capture', 50); update account set balance = balance - 50 where customer = 2; update till set cents = cents + 50 where number = 2 | undone orders have no effect left
          an account below zero       | PAYMENT | update account set opening = 50, balance = -50 where customer = 1 | every account agrees with its entries
          a gift card grows           | PAYMENT | update wallet set available = available + 1 where customer = 2 | gift cards and points agree with their entries
          a cancel is lost            | PAYMENT | delete from wallet_entry where kind = 'cancel'; update wallet set available = 410, held = 90 where customer = 2 | no gift card or points are left reserved; undone orders have no effect left
          points are not charged      | ORDERS | delete from wallet_entry; update wallet set available = opening, spent = 0 | done orders are paid, picked and shipped exactly once
          a deposit is lost           | BANK | delete from deposit | the bank received what the tills paid out
          a deposit from no till      | BANK | insert into deposit (till, cents) values (2, 5) | the bank received what the tills paid out
          an item vanishes            | STOCK | update item set available = available - 1 where sku = 'tea' | stock is consistent
          an item is sold unpicked    | STOCK | update item set available = available - 1, sold = sold + 1 where sku = 'tea' | stock is consistent; sold items were shipped
          a hold is lost              | STOCK | delete from movement where kind = 'release'; update item set available = available - 1, held = held + 1 where sku = 'tea' | no stock is left reserved; undone orders have no effect left
          picked twice                | STOCK | insert into movement (order_id, sku, kind, quantity) values ('done', 'tea', 'pick', 2); update item set held = held - 2, sold = sold + 2 where sku = 'tea' | sold items were shipped; no stock is left reserved; no effect happened twice; done orders are paid, picked and shipped exactly once
          held without an order       | STOCK | update item set available = available - 1, held = held + 1 where sku = 'tea' | stock is consistent; no stock is left reserved
          shipped twice               | SHIPPING | insert into parcel (order_id, sku, quantity, address) values ('done', 'tea', 2, 'city') | sold items were shipped; no effect happened twice; done orders are paid, picked and shipped exactly once
          never shipped               | SHIPPING | delete from parcel where sku = 'tea' | sold items were shipped; done orders are paid, picked and shipped exactly once
          shipped though undone       | SHIPPING | update parcel set order_id = 'undone' where sku = 'tea' | done orders are paid, picked and shipped exactly once; undone orders have no effect left
          shipped without an order    | SHIPPING | insert into parcel (order_id, sku, quantity, address) values ('nobodys', 'air', 0, 'city') | every effect belongs to an answered order
          a done branch cancelled     | PAYMENT | update tx_barrier set state = 3 where tx = 'done' and branch = 'capture-payment' | the barriers agree with the answers
          a branch not compensated    | STOCK | update tx_barrier set state = 1 where tx = 'undone' | the barriers agree with the answers
          a branch is missing         | STOCK | delete from tx_barrier where tx = 'done' and branch = 'pick-stock' | the barriers agree with the answers
          an orphaned branch          | SHIPPING | insert into tx_barrier (tx, branch, state, epoch, started) values ('nobodys', 'ship', 1, 1, 0) | the barriers agree with the answers
          """)
  void corrupt_data_breaks_exactly_the_expected_invariants(
      String violation, Department department, String sql, String invariants) throws SQLException {
    shop.execute(department, sql);
    assertThat(broken(AT_REST)).as(violation).containsExactlyInAnyOrder(invariants.split("; "));
  }

  @Test
  void a_prepared_transaction_is_in_doubt() throws SQLException {
    shop.execute(Department.PAYMENT, "begin; prepare transaction 'left'");
    try {
      assertThat(broken(AT_REST)).containsExactly("no transaction is left in doubt");
    } finally {
      shop.execute(Department.PAYMENT, "rollback prepared 'left'");
    }
  }

  @Test
  void a_large_order_needs_its_approval() throws SQLException {
    shop.resetAnswers();
    assertThat(broken(AT_REST)).containsExactly("large orders were done only after an approval");
  }

  @Test
  void an_order_in_flight_breaks_no_invariant_that_the_live_page_checks() throws SQLException {
    shop.execute(
        Department.PAYMENT,
        "insert into entry (order_id, customer, kind, cents) values ('new', 2, 'authorize', 50);"
            + " update account set balance = balance - 50 where customer = 2");
    assertThat(audit(AT_REST))
        .filteredOn(finding -> !finding.holds())
        .isNotEmpty()
        .allMatch(finding -> finding.kind() == Finding.Kind.AT_REST);
  }

  @Test
  void the_live_page_has_a_chinese_name_for_every_invariant() throws Exception {
    try (InputStream texts =
        Audit.class.getResourceAsStream("/io/quorate/demo/live/page/texts.js")) {
      assertThat(new String(texts.readAllBytes(), UTF_8))
          .contains(audit(AT_REST).stream().map(one -> "'" + one.promise() + "': '").toList());
    }
  }

  @Test
  void an_unfinished_saga_is_in_doubt() throws SQLException {
    assertThat(broken(AT_REST.toBuilder().setUnfinished(1).build()))
        .containsExactly("no transaction is left in doubt");
    assertThat(broken(AT_REST.toBuilder().setParked(1).build()))
        .containsExactly("no transaction is left in doubt");
  }

  @Test
  void an_order_without_a_response_is_detected() throws SQLException {
    assertThat(
            Audit.of(shop.databases(), shop.answers(), ShopFixture.PLACED + 1, AT_REST).stream()
                .filter(finding -> !finding.holds())
                .map(Finding::promise))
        .containsExactly("every order ended");
  }

  @Test
  void a_parked_order_has_not_ended() throws SQLException {
    shop.addAnswer("stuck", Placed.Result.PARKED, "");
    assertThat(
            Audit.of(shop.databases(), shop.answers(), ShopFixture.PLACED + 1, AT_REST).stream()
                .filter(finding -> !finding.holds())
                .map(Finding::promise))
        .containsExactly("every order ended");
  }

  @Test
  void a_different_response_to_a_duplicate_order_is_detected() throws SQLException {
    shop.addAnswer("done", Placed.Result.DONE, "");
    assertThat(broken(AT_REST)).isEmpty();
    shop.addAnswer("done", Placed.Result.UNDONE, "changed our mind");
    assertThat(broken(AT_REST)).containsExactly("an order placed again gets the same answer");
  }

  @Test
  void findings_include_the_wrong_amounts_and_orders() throws SQLException {
    shop.execute(Department.PAYMENT, "update till set cents = cents - 1 where number = 1");
    assertThat(audit(AT_REST))
        .extracting(Finding::figures)
        .contains("10.00 opened = 9.00 in accounts + 0.99 in tills + 0.00 authorized");
    shop.execute(Department.SHIPPING, "delete from parcel where sku = 'tea'");
    assertThat(audit(AT_REST)).extracting(Finding::figures).contains("2 done, 1 differ: done");
  }
}
