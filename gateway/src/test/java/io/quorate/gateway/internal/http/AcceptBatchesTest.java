package io.quorate.gateway.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcceptBatchesTest {
  private static int acceptedInOneTurn(ExtendedHandle listener, int backlog) {
    int accepted = 1;
    while (accepted < backlog && listener.continueReading(() -> true)) {
      accepted++;
    }
    listener.readComplete();
    return accepted;
  }

  @ParameterizedTest
  @CsvSource({"false, 100", "true, 16"})
  void only_handshakes_are_spread_over_turns_and_only_until_the_drain(boolean hasTls, int perTurn) {
    AcceptBatches batches = new AcceptBatches(hasTls);
    ExtendedHandle listener = batches.newHandle();
    assertThat(acceptedInOneTurn(listener, 100)).isEqualTo(perTurn);
    assertThat(acceptedInOneTurn(listener, 100)).isEqualTo(perTurn);

    batches.acceptAll();
    assertThat(acceptedInOneTurn(listener, 100)).isEqualTo(100);
  }
}
