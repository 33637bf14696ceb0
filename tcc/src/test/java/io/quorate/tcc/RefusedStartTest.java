package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.testkit.sim.SimTransactionLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A container, such as the Spring Boot starter, can refuse a transaction before it begins. */
@Timeout(120)
final class RefusedStartTest {
  private static final TxId ID = new TxId("trip/1");
  private static final Duration LONG = Duration.ofMinutes(5);

  @Test
  void every_way_to_run_a_transaction_throws_before_anything_is_logged_or_called()
      throws Exception {
    var refusal = new IllegalStateException("inside a transaction");
    var hotel = FakeResource.named("hotel", 80);
    var log = SimTransactionLog.on(InstantSource.system());

    try (var tcc = TccCoordinator.open(log, hotel.participant())) {
      tcc.checkCallersWith(id -> {
        throw refusal;
      });
      List<ThrowingCallable> starts =
          List.of(
              () -> tcc.run(ID, LONG, hotel.with("room")),
              () -> tcc.runHere(ID, LONG, hotel.with("room")),
              () -> tcc.runAsync(ID, LONG, hotel.with("room")),
              () -> tcc.run(ID, LONG, Codec.of(Long.class), tx -> tx.reserve(hotel.with("room"))));
      starts.forEach(start -> assertThatThrownBy(start).isSameAs(refusal));
    }

    assertThat(log.read(ID)).isEmpty();
    assertThat(hotel.calls()).isEmpty();
  }
}
