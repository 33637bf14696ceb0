package io.quorate.demo.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.core.tx.Verdict;
import io.quorate.demo.database.Department;
import io.quorate.demo.discovery.Settings;
import io.quorate.demo.wire.Line;
import io.quorate.demo.wire.Order;
import io.quorate.saga.SagaDefinition;
import io.quorate.testkit.crash.CrashPoints;
import io.quorate.testkit.crash.CrashReport;
import io.quorate.testkit.crash.Fault;
import io.quorate.testkit.crash.Verifies;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Crashes the shop's order saga at every log append and every message, and checks its recovery. */
@Verifies({
  "INV-tx-A",
  "INV-tx-B",
  "INV-tx-C",
  "INV-tx-D",
  "INV-tx-E",
  "INV-tx-F",
  "INV-tx-G",
  "INV-tx-H",
  "INV-tx-I"
})
@Tag("extended")
final class PlaceOrderCrashTest {
  private static final Order ORDER = Order.newBuilder().setId("order-1").build();

  /** These channels never connect, because the crash test simulates the participants. */
  private final Map<Department, ManagedChannel> channels =
      Arrays.stream(Department.values())
          .collect(
              Collectors.toMap(
                  Function.identity(),
                  department -> ManagedChannelBuilder.forAddress("localhost", 1).build()));

  private final SagaDefinition<Order> placeOrder =
      new PlaceOrder(
              channels,
              () -> Settings.DEFAULTS,
              (saga, order) -> new Verdict.No("unused"),
              new LocalDecisions(new PGSimpleDataSource()))
          .definition();

  @AfterEach
  void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }

  private CrashPoints points(Order order) {
    // Exclude refusals: after the pivot, a refused step would be retried forever.
    return CrashPoints.of(placeOrder.protocol(), placeOrder.input().encode(order))
        .without(Fault.REFUSAL);
  }

  @ParameterizedTest
  @CsvSource({"good, 100", "wallet, 30000"})
  void placing_an_order_survives_every_single_fault(String card, long cents) {
    Line line = Line.newBuilder().setQuantity(1).setCentsEach(cents).build();
    CrashReport report =
        points(ORDER.toBuilder().setCard(card).addLines(line).build()).faultsMax(1).exhaust();
    System.out.println(report);
    assertThat(report.crashPoints()).as("crash points explored").isGreaterThan(10);
    assertThat(report.ends()).containsKeys("done", "undone");
  }

  @Test
  void placing_an_order_survives_random_combinations_of_faults() {
    CrashReport report = points(ORDER).faultsMax(4).mishapsMax(2).sample(3_000);
    System.out.println(report);
    assertThat(report.ends()).containsKeys("done", "undone");
  }
}
