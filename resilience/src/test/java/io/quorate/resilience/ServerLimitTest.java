package io.quorate.resilience;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Server-side load shedding, with real connections. */
@Timeout(300)
class ServerLimitTest {
  private static final MethodDescriptor<String, String> FIND = TextMethod.unary("Stock/Find", true);

  private final AtomicReference<ServerLimit> limit = new AtomicReference<>();
  private final Semaphore handled = new Semaphore(0);
  private final CountDownLatch release = new CountDownLatch(1);

  private Consumer<NettyServerBuilder> limited(int calls) {
    return builder -> limit.set(ServerLimit.protect(builder, "stock", calls, calls));
  }

  /** Installs an adaptive concurrency limit. */
  private static ServerLimit protect(ServerBuilder<?> builder) {
    // #region server-limit
    ServerLimit limit = ServerLimit.protect(builder, "stock", 4, 1_000);
    // #endregion
    return limit;
  }

  private TestServer server(int calls) throws IOException {
    return TestServer.unary(
        FIND,
        request -> {
          handled.release();
          if (request.equals("wait")) {
            release.await();
          }
          return request;
        },
        limited(calls));
  }

  private static String call(Channel channel, String request, CallOptions options) {
    return ClientCalls.blockingUnaryCall(channel, FIND, options, request);
  }

  private static ListenableFuture<String> begin(Channel channel, CallOptions options) {
    return ClientCalls.futureUnaryCall(channel.newCall(FIND, options), "wait");
  }

  @Test
  @Tag("repeat")
  void calls_beyond_the_limit_are_refused_until_another_one_ends() throws Exception {
    try (TestServer server = server(2)) {
      ManagedChannel channel = server.channel();
      ListenableFuture<String> one = begin(channel, CallOptions.DEFAULT);
      ListenableFuture<String> two = begin(channel, CallOptions.DEFAULT);
      handled.acquire(2);
      assertThatThrownBy(() -> call(channel, "third", CallOptions.DEFAULT))
          .hasMessage("RESOURCE_EXHAUSTED: stock: too many calls");
      assertThat(limit.get().status()).isEqualTo("stock: 2 calls are being handled, at most 2");

      release.countDown();
      assertThat(one.get()).isEqualTo("wait");
      assertThat(two.get()).isEqualTo("wait");
      await().until(() -> limit.get().inFlight() == 0);
      assertThat(call(channel, "fourth", CallOptions.DEFAULT)).isEqualTo("fourth");
    }
  }

  @Test
  @Tag("repeat")
  void cancelled_expired_and_unimplemented_calls_release_their_permits() throws Exception {
    try (TestServer server = server(1)) {
      ManagedChannel channel = server.channel();
      ListenableFuture<String> cancelled = begin(channel, CallOptions.DEFAULT);
      handled.acquire();
      cancelled.cancel(true);
      await().until(() -> limit.get().inFlight() == 0);
      CallOptions late = CallOptions.DEFAULT.withDeadlineAfter(50, TimeUnit.MILLISECONDS);
      assertThatThrownBy(() -> call(channel, "wait", late)).hasMessageContaining("DEADLINE");
      await().until(() -> limit.get().inFlight() == 0);
      MethodDescriptor<String, String> unknown = TextMethod.unary("Stock/Unknown", true);
      assertThatThrownBy(
              () -> ClientCalls.blockingUnaryCall(channel, unknown, CallOptions.DEFAULT, ""))
          .hasMessageContaining("UNIMPLEMENTED");
      await().until(() -> limit.get().inFlight() == 0);
      assertThat(call(channel, "last", CallOptions.DEFAULT)).isEqualTo("last");
    }
  }

  @Test
  void health_checks_take_no_permit_are_never_refused_and_make_critical_calls() throws Exception {
    MethodDescriptor<String, String> check = TextMethod.unary("grpc.health.v1.Health/Check", true);
    TestServer.Handler health =
        request -> {
          handled.release();
          release.await();
          return String.valueOf(CallContext.IMPORTANCE.get());
        };
    try (TestServer server = TestServer.unary(check, health, limited(1))) {
      ManagedChannel channel = server.channel();
      var first = ClientCalls.futureUnaryCall(channel.newCall(check, CallOptions.DEFAULT), "");
      handled.acquire();
      assertThat(limit.get().inFlight()).isZero();
      var second = ClientCalls.futureUnaryCall(channel.newCall(check, CallOptions.DEFAULT), "");
      handled.acquire();

      release.countDown();
      assertThat(first.get()).isEqualTo("CRITICAL");
      assertThat(second.get()).isEqualTo("CRITICAL");
    }
  }

  @Test
  void a_refusal_does_not_open_the_circuit_breaker_of_the_caller() throws Exception {
    try (TestServer server = server(1)) {
      var unused = begin(server.channel(), CallOptions.DEFAULT);
      handled.acquire();
      Policy policy = Policy.of("stock", PolicyConfig.parse("timeout=1h, window=10, windowMin=10"));
      ManagedChannel channel = server.channel(policy);
      for (int i = 0; i < 30; i++) {
        assertThatThrownBy(() -> call(channel, "more", CallOptions.DEFAULT))
            .satisfies(e ->
                assertThat(((StatusRuntimeException) e).getStatus().getCode())
                    .isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
      }
      assertThat(policy.status()).startsWith("stock: circuit breaker closed");
    }
  }

  @Test
  @Tag("repeat")
  void priority_propagates_to_downstream_calls() throws Exception {
    AtomicReference<Importance> received = new AtomicReference<>();
    Policy policy = Policy.of("stock", PolicyConfig.parse("timeout=1h"));
    try (TestServer last =
            TestServer.unary(
                FIND,
                request -> {
                  received.set(CallContext.IMPORTANCE.get());
                  return request;
                },
                ServerLimitTest::protect);
        TestServer first =
            TestServer.unary(
                FIND,
                request -> call(last.channel(policy), request, CallOptions.DEFAULT),
                ServerLimitTest::protect)) {
      ManagedChannel channel = first.channel(policy);
      for (Importance each : Importance.values()) {
        call(channel, "a", CallOptions.DEFAULT.withOption(PolicyInterceptor.IMPORTANCE, each));
        assertThat(received).hasValue(each);
      }
    }
  }

  /** Without a budget, three layers with three attempts each would turn one call into 27. */
  @Tag("extended")
  @Test
  void layers_of_retries_do_not_multiply() throws Exception {
    AtomicInteger load = new AtomicInteger();
    String config = "timeout=1h, backoff=1ms, backoffMax=1ms, retriesPerSecond=0";
    try (TestServer last =
            TestServer.unary(
                FIND,
                request -> {
                  load.incrementAndGet();
                  throw Status.UNAVAILABLE.asException();
                },
                any -> {});
        TestServer second =
            TestServer.unary(
                FIND, TestServer.forwardTo(last.channel(noBreaker(config)), FIND), any -> {});
        TestServer first =
            TestServer.unary(
                FIND, TestServer.forwardTo(second.channel(noBreaker(config)), FIND), any -> {})) {
      ManagedChannel channel = first.channel(noBreaker(config));
      for (int i = 0; i < 1_000; i++) {
        assertThatThrownBy(() -> call(channel, "a", CallOptions.DEFAULT))
            .hasMessageContaining("UNAVAILABLE");
      }
      assertThat(load.get()).isBetween(1_100, 1_200);
    }
  }

  /** A policy whose breaker never opens: only the budget limits the load. */
  private static Policy noBreaker(String config) {
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
    breaker.transitionToDisabledState();
    return Policy.of("stock", PolicyConfig.parse(config), breaker);
  }
}
