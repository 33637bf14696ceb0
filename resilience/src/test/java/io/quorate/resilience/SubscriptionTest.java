package io.quorate.resilience;

import static io.grpc.MethodDescriptor.MethodType.SERVER_STREAMING;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.resilience.internal.StreamOptions;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The effect of streams that are marked as subscriptions on the circuit breaker. */
@Timeout(300)
class SubscriptionTest {
  private static final MethodDescriptor<String, String> WATCH =
      TextMethod.of(SERVER_STREAMING, "Stock/Watch", false);
  private static final String QUIET = "quiet";

  private TestServer server;
  private Channel channel;
  private Breaker breaker;

  @BeforeEach
  void start() throws IOException {
    server =
        TestServer.of(
            WATCH, ServerCalls.asyncServerStreamingCall(SubscriptionTest::respond), any -> {});
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static void respond(String request, StreamObserver<String> response) {
    if (request.equals("OK")) {
      response.onNext("event");
      response.onCompleted();
    } else if (!request.equals(QUIET)) {
      response.onError(Code.valueOf(request).toStatus().asException());
    }
  }

  private void connect(String settings) {
    Policy policy =
        Policy.of("stock", PolicyConfig.parse("window=10, windowMin=10, probes=1, " + settings));
    channel = server.channel(policy);
    breaker = policy.runtime().settings().breaker();
  }

  private Code watch(String request, boolean isMarked) {
    CallOptions options = CallOptions.DEFAULT.withOption(StreamOptions.SUBSCRIPTION, isMarked);
    try {
      ClientCalls.blockingServerStreamingCall(channel, WATCH, options, request)
          .forEachRemaining(event -> {});
      return Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    }
  }

  private void openBreaker() {
    connect("openFirst=1ms, openMax=1ms");
    for (int i = 0; i < 10; i++) {
      assertThat(watch("INTERNAL", true)).isEqualTo(Code.INTERNAL);
    }
    assertThat(breaker.isClosed()).isFalse();
  }

  @Test
  void errors_open_the_breaker_and_a_response_closes_it() {
    openBreaker();
    await().until(() -> watch("OK", true) == Code.OK);
    assertThat(breaker.isClosed()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"CANCELLED", "DEADLINE_EXCEEDED"})
  void the_probe_is_returned_exactly_once(Code end) {
    long beforeLease = System.nanoTime();
    openBreaker();
    await().until(() -> watch(end.name(), true) == end);
    assertThat(breaker.tryEnter(beforeLease)).isNotEqualTo(Breaker.REFUSED);
    assertThat(breaker.tryEnter(beforeLease)).isEqualTo(Breaker.REFUSED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void timeouts_count_only_for_unmarked_streams(boolean isMarked) {
    connect("attemptTimeout=1ms, streamIdle=10ms");
    for (int i = 0; i < 10; i++) {
      assertThat(watch(QUIET, isMarked)).isEqualTo(Code.DEADLINE_EXCEEDED);
    }
    assertThat(breaker.isClosed()).isEqualTo(isMarked);
  }
}
