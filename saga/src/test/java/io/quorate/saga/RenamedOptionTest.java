package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.codec.Codec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A migration to a version that lacks the option which has won a choice. */
final class RenamedOptionTest extends LongRunning {
  private final Step<String, Void> expired = steps.sleep("expired", Duration.ofDays(1));
  private final Step<String, Winner> decision = steps.firstOf("decision", approval, expired);
  private final Step<String, String> delivery = steps.await("delivery", String.class, FORTNIGHT);

  @Test
  @Tag("integration")
  void the_saga_is_listed_as_skipped_and_keeps_a_signal_for_the_old_version() throws Exception {
    SagaDefinition<String> old = saga(1, decision, delivery);
    SagaDefinition<String> renamed =
        SagaDefinition.named("order", 2, String.class)
            .then(steps.firstOf("decision", steps.await("consent", String.class), expired))
            .then(delivery)
            .migrate(Migration.<String>from(1).keep("decision", "delivery"))
            .build();
    start(Setup.REPLICAS, old);
    sender().signal(ID, decision, Winner.of(approval, "yes"));
    await().until(this::isWaitingForDelivery);

    restart(renamed);
    assertThat(waitsForDeliveryWith(old)).isTrue();
    assertThat(waitsForDeliveryWith(renamed)).isFalse();
    sender().signal(ID, delivery, "parcel");
    await()
        .untilAsserted(() ->
            assertThat(List.of(owner(), sender()))
                .flatMap(replica -> replica.operator().setAside(null, 1))
                .anySatisfy(skipped -> assertThat(skipped.why()).contains("approval")));

    restart(old, renamed);
    advance(Duration.ofMinutes(10));
    assertThat(awaitOutcome(ID)).isInstanceOf(Outcome.Done.class);
  }

  private boolean isWaitingForDelivery() throws Exception {
    return SagaHistory.read(ownersLog().read(ID)).ledger().flow("delivery").until() != null;
  }

  /** Returns whether a sender with this definition blocks until the saga has the signal. */
  private boolean waitsForDeliveryWith(SagaDefinition<?> definition) {
    var signal = new SagaFact.Signaled("delivery", new byte[0], ownersLog().now(), "", "");
    return AddressedSignal.of(ID, ownersLog().read(ID), List.of(definition), signal, Codec.string())
        .hasDefinition();
  }
}
