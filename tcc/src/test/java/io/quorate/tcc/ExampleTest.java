package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples from the module's README. */
@Timeout(300)
class ExampleTest {
  @Test
  void a_transfer_commits_only_if_the_balance_is_sufficient(
      @TempDir Path paid, @TempDir Path refused) throws Exception {
    Bank a = H2Banks.open("a").with("alice", 700);
    Bank b = H2Banks.open("b").with("bob", 0);
    assertThat(TransferExample.transfer(paid, a.dataSource(), b.dataSource(), a.barrier(), 500))
        .isEqualTo("paid, receipt transfer/77#bank-a/TRY");
    assertThat(a.free()).isEqualTo(200);
    assertThat(b.free()).isEqualTo(500);

    Bank other = H2Banks.open("a").with("alice", 700);
    assertThat(
            TransferExample.transfer(
                refused,
                other.dataSource(),
                b.create().with("bob", 0).dataSource(),
                a.barrier(),
                800))
        .isEqualTo("not paid: bank-a refused: alice has not enough");
    assertThat(other.free()).isEqualTo(700);
    assertThat(b.free() + b.held() + other.held()).isZero();
  }

  @Test
  void a_trip_is_booked_with_a_car_or_without(@TempDir Path directory) throws Exception {
    var flights = FakeResource.named("flights", 200_00);
    var hotels = FakeResource.named("hotels", 90_00);
    var cars = FakeResource.named("cars", 30_00);
    try (var log = FileTransactionLog.open(directory);
        var tcc =
            TccCoordinator.open(
                log, flights.participant(), hotels.participant(), cars.participant())) {
      Outcome<String> first = book(tcc, "trip/1", flights, hotels, cars);
      assertThat(first)
          .isEqualTo(new Outcome.Done<>(new TxId("trip/1"), "20000 and 9000 cents, car for 3000"));
      cars.refuses(new Refusal("none left"));
      Outcome<String> second = book(tcc, "trip/2", flights, hotels, cars);
      assertThat(second)
          .isEqualTo(new Outcome.Done<>(new TxId("trip/2"), "20000 and 9000 cents, no car"));
      assertThat(flights.confirmed()).containsExactly("trip/1#flights", "trip/2#flights");
      assertThat(cars.confirmed()).containsExactly("trip/1#extras/cars");
    }
  }

  private static Outcome<String> book(
      TccCoordinator tcc, String id, FakeResource flights, FakeResource hotels, FakeResource cars)
      throws Exception {
    return TransferExample.book(
        tcc, new TxId(id), flights.participant(), hotels.participant(), cars.participant());
  }
}
