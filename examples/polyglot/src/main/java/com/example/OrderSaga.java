package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;

/** Reserves the same quantity in three stock services, or in none of them. */
final class OrderSaga {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private OrderSaga() {}

  static SagaDefinition<Integer> of(
      HttpParticipant java, HttpParticipant go, HttpParticipant rust) {
    return SagaDefinition.named("order", 1, Integer.class)
        .guarded()
        .then(reserve("java", java))
        .then(reserve("go", go))
        .then(reserve("rust", rust))
        .build();
  }

  private static Step<Integer, byte[]> reserve(String name, HttpParticipant stock) {
    // The branch carries the phase: the action goes to /try, and its compensation to /cancel.
    Step.Call<Integer> send =
        (call, quantity) -> stock.call(call.branch(), quantity.toString().getBytes(UTF_8), TIMEOUT);
    return Step.on(Integer.class)
        .compensatableCall(
            name, Codec.bytes(), send, (call, quantity, result) -> send.run(call, quantity))
        .timeout(TIMEOUT);
  }
}
