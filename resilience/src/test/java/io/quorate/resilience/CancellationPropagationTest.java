package io.quorate.resilience;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deadlines and cancellation propagate through real gRPC servers and interrupt their handlers. */
@Timeout(300)
@Tag("repeat")
class CancellationPropagationTest {
  private static final MethodDescriptor<String, String> FIND = TextMethod.unary("Stock/Find", true);
  private static final int CALLS = 100;

  private final Policy policy =
      Policy.of("stock", PolicyConfig.parse("timeout=1h, attempts=1, limitMin=1000"));

  /** A chain of three servers. Each calls the next one, and the last never responds. */
  private final class Chain implements AutoCloseable {
    /** For each request, the nanoseconds until its deadline as seen by each server. */
    final Map<String, long[]> remaining = new ConcurrentHashMap<>();

    final Semaphore arrived = new Semaphore(0);
    final Semaphore interrupted = new Semaphore(0);
    final AtomicInteger finished = new AtomicInteger();
    final TestServer third = server(2, request -> never());
    final TestServer second = server(1, TestServer.forwardTo(third.channel(policy), FIND));
    final TestServer first = server(0, TestServer.forwardTo(second.channel(policy), FIND));

    Chain() throws IOException {}

    private TestServer server(int index, TestServer.Handler work) throws IOException {
      return TestServer.unary(
          FIND,
          request -> {
            Deadline until = Context.current().getDeadline();
            remaining.computeIfAbsent(request, any -> new long[3])[index] =
                until == null ? 0 : until.timeRemaining(TimeUnit.NANOSECONDS);
            try {
              String response = work.handle(request);
              finished.incrementAndGet();
              return response;
            } finally {
              interrupted.release();
            }
          },
          builder -> ServerLimit.protect(builder, "stock", 1_000, 1_000));
    }

    private String never() throws InterruptedException {
      arrived.release();
      new CountDownLatch(1).await();
      return "never";
    }

    @Override
    public void close() {
      first.close();
      second.close();
      third.close();
    }
  }

  private static void begin(Channel channel, CallOptions options) {
    for (int i = 0; i < CALLS; i++) {
      var unused = ClientCalls.futureUnaryCall(channel.newCall(FIND, options), "call " + i);
    }
  }

  /** The remaining time must also decrease from each server to the next. */
  @Test
  @Tag("integration")
  void handlers_are_interrupted_when_the_deadline_expires() throws Exception {
    ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    try (Chain chain = new Chain();
        CancellableContext caller =
            Context.current().withDeadlineAfter(30, TimeUnit.MINUTES, timer)) {
      caller.run(() -> begin(chain.first.channel(), CallOptions.DEFAULT));
      chain.arrived.acquire(CALLS);

      timer.getQueue().element().run(); // Expires the deadline now that all calls have arrived.

      chain.interrupted.acquire(3 * CALLS);
      assertThat(chain.finished).hasValue(0);
      assertThat(chain.remaining)
          .hasSize(CALLS)
          .allSatisfy((call, left) -> {
            assertThat(left[0]).isGreaterThan(left[1]);
            assertThat(left[1]).isGreaterThan(left[2]);
            assertThat(left[2]).isPositive();
          });
    } finally {
      timer.shutdownNow();
    }
  }

  /** The client sets no deadline, so only the closed connection triggers the cancellation. */
  @Test
  @Tag("integration")
  void handlers_are_interrupted_when_the_client_disconnects() throws Exception {
    try (Chain chain = new Chain()) {
      ManagedChannel channel = chain.first.channel();
      begin(channel, CallOptions.DEFAULT);
      chain.arrived.acquire(CALLS);
      channel.shutdownNow();
      chain.interrupted.acquire(3 * CALLS);
      assertThat(chain.finished).hasValue(0);
    }
  }

  /** The handlers occupy both executor threads, which gRPC also needs to deliver a cancellation. */
  @ParameterizedTest
  @ValueSource(strings = {"Stock/Find", "grpc.health.v1.Health/Check"})
  void handlers_are_interrupted_even_if_all_server_threads_are_busy(String name) throws Exception {
    var method = TextMethod.unary(name, true);
    Semaphore arrived = new Semaphore(0);
    Semaphore interrupted = new Semaphore(0);
    ExecutorService two = Executors.newFixedThreadPool(2);
    try (TestServer server =
        TestServer.unary(
            method,
            request -> {
              arrived.release();
              try {
                new CountDownLatch(1).await();
              } finally {
                interrupted.release();
              }
              return "never";
            },
            builder -> ServerLimit.protect(builder.executor(two), "stock", 4, 4))) {
      Channel channel = server.channel();
      var first = ClientCalls.futureUnaryCall(channel.newCall(method, CallOptions.DEFAULT), "any");
      var second = ClientCalls.futureUnaryCall(channel.newCall(method, CallOptions.DEFAULT), "any");
      arrived.acquire(2);
      first.cancel(true);
      second.cancel(true);
      assertThat(interrupted.tryAcquire(2, 30, TimeUnit.SECONDS)).isTrue();
    } finally {
      two.shutdownNow();
    }
  }

  private final AtomicReference<ServerLimit> limit = new AtomicReference<>();

  private String call(String timeout) throws Exception {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER), timeout);
    try (TestServer server =
        TestServer.unary(
            FIND,
            request -> "" + Context.current().getDeadline().timeRemaining(TimeUnit.HOURS),
            builder -> limit.set(ServerLimit.protect(builder, "stock", 1, 1)))) {
      Channel channel =
          ClientInterceptors.intercept(
              server.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
      try {
        return ClientCalls.blockingUnaryCall(channel, FIND, CallOptions.DEFAULT, "any");
      } finally {
        await().until(() -> limit.get().inFlight() == 0);
      }
    }
  }

  /** The {@code grpc-timeout} header allows at most eight digits. */
  @Test
  void an_eight_digit_timeout_is_preserved() throws Exception {
    assertThat(Long.parseLong(call("99999999S"))).isEqualTo(99_999_999 / 3_600);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1n", "0S", "-1S", "1", "S", "1x", "one", "999999999S"})
  void a_call_with_a_malformed_or_expired_timeout_leaks_no_permit(String timeout) {
    assertThatThrownBy(() -> call(timeout)).isInstanceOf(io.grpc.StatusRuntimeException.class);
  }
}
