package io.quorate.resilience;

import static io.grpc.MethodDescriptor.MethodType.BIDI_STREAMING;
import static io.grpc.MethodDescriptor.MethodType.CLIENT_STREAMING;
import static io.grpc.MethodDescriptor.MethodType.SERVER_STREAMING;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Streaming gRPC calls under a policy, with real connections. */
@Timeout(300)
@Tag("repeat")
class StreamCallTest {
  private static final MethodDescriptor<String, String> LIST =
      TextMethod.of(SERVER_STREAMING, "Stock/List", true);
  private static final MethodDescriptor<String, String> COUNT =
      TextMethod.of(CLIENT_STREAMING, "Stock/Count", true);
  private static final MethodDescriptor<String, String> TALK =
      TextMethod.of(BIDI_STREAMING, "Stock/Talk", true);
  private static final MethodDescriptor<String, String> CHANGE =
      TextMethod.of(SERVER_STREAMING, "Stock/Change", false);

  private final AtomicInteger attempts = new AtomicInteger();
  private final CountDownLatch cancelled = new CountDownLatch(1);

  /** Started by each test. */
  private TestServer server;

  @AfterEach
  void stop() {
    server.close();
  }

  private ManagedChannel channel(String config) {
    return server.channel(Policy.of("stock", PolicyConfig.parse("backoff=1ms, " + config)));
  }

  private void serve(
      MethodDescriptor<String, String> method,
      ServerCalls.ServerStreamingMethod<String, String> handler)
      throws IOException {
    server = TestServer.of(method, ServerCalls.asyncServerStreamingCall(handler), any -> {});
  }

  /**
   * Returns a handler whose first attempt fails after some messages, and whose retries send all
   * three.
   */
  private ServerCalls.ServerStreamingMethod<String, String> failingAfter(int messages) {
    return (request, response) -> {
      boolean isFirst = attempts.incrementAndGet() == 1;
      for (int i = 1; i <= (isFirst ? messages : 3); i++) {
        response.onNext(request + i);
      }
      if (isFirst) {
        response.onError(Status.UNAVAILABLE.asException());
      } else {
        response.onCompleted();
      }
    };
  }

  private static List<String> all(Iterator<String> responses) {
    List<String> all = new ArrayList<>();
    responses.forEachRemaining(all::add);
    return all;
  }

  private static Status status(Throwable failure) {
    return ((StatusRuntimeException) failure).getStatus();
  }

  private static List<String> list(
      ManagedChannel channel, MethodDescriptor<String, String> method) {
    return all(ClientCalls.blockingServerStreamingCall(channel, method, CallOptions.DEFAULT, "a"));
  }

  @Test
  void a_stream_that_fails_before_its_first_response_is_retried() throws IOException {
    serve(LIST, failingAfter(0));
    assertThat(list(channel(""), LIST)).containsExactly("a1", "a2", "a3");
    assertThat(attempts).hasValue(2);
  }

  @Test
  void a_stream_is_not_retried_after_its_first_response() throws IOException {
    serve(LIST, failingAfter(2));
    assertThatThrownBy(() -> list(channel(""), LIST))
        .satisfies(e -> assertThat(status(e).getCode()).isEqualTo(Status.Code.UNAVAILABLE));
    assertThat(attempts).hasValue(1);
  }

  @Test
  void a_non_idempotent_stream_is_not_retried() throws IOException {
    serve(CHANGE, failingAfter(0));
    assertThatThrownBy(() -> list(channel(""), CHANGE))
        .satisfies(e -> assertThat(status(e).getCode()).isEqualTo(Status.Code.UNAVAILABLE));
    assertThat(attempts).hasValue(1);
  }

  /** Responds with the concatenated requests, except that the first attempt fails on "b". */
  private StreamObserver<String> collect(StreamObserver<String> response) {
    boolean isFirst = attempts.incrementAndGet() == 1;
    StringBuilder all = new StringBuilder();
    return new StreamObserver<>() {
      @Override
      public void onNext(String message) {
        all.append(message);
        if (isFirst && message.startsWith("b")) {
          response.onError(Status.UNAVAILABLE.asException());
        }
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {
        response.onNext(all.toString());
        response.onCompleted();
      }
    };
  }

  private static final class ResponseFuture extends CompletableFuture<String>
      implements StreamObserver<String> {
    @Override
    public void onNext(String message) {
      complete(message);
    }

    @Override
    public void onError(Throwable failure) {
      completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}
  }

  private ResponseFuture send(String config, String... messages) throws IOException {
    server = TestServer.of(COUNT, ServerCalls.asyncClientStreamingCall(this::collect), any -> {});
    ResponseFuture result = new ResponseFuture();
    StreamObserver<String> requests =
        ClientCalls.asyncClientStreamingCall(
            channel(config).newCall(COUNT, CallOptions.DEFAULT), result);
    for (String message : messages) {
      requests.onNext(message);
    }
    requests.onCompleted();
    return result;
  }

  @Test
  void a_retry_replays_all_request_messages() throws IOException {
    assertThat(send("", "a", "b", "c", "d").join()).isEqualTo("abcd");
    assertThat(attempts).hasValue(2);
  }

  @Test
  void a_stream_that_overflows_the_replay_buffer_is_not_retried() throws IOException {
    ResponseFuture result = send("streamBuffer=10", "a", "b and more");
    assertThat(result).failsWithin(Duration.ofSeconds(30));
    assertThat(attempts).hasValue(1);
  }

  @Test
  void an_idle_stream_times_out_and_is_cancelled_on_the_server() throws Exception {
    serve(
        LIST,
        (request, response) -> {
          Context.current().addListener(context -> cancelled.countDown(), Runnable::run);
          response.onNext(request);
        });
    List<String> received = new ArrayList<>();
    await()
        .until(() -> {
          Iterator<String> responses =
              ClientCalls.blockingServerStreamingCall(
                  channel("streamIdle=100ms"), LIST, CallOptions.DEFAULT, "a");
          assertThatThrownBy(() -> responses.forEachRemaining(received::add))
              .satisfies(
                  e -> assertThat(status(e).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED))
              .hasMessageContaining("stock: the stream timed out after 100ms without a message");
          return !received.isEmpty(); // The first message may take too long as well.
        });
    assertThat(received).containsExactly("a");
    cancelled.await();
  }

  @Test
  void a_stream_ends_at_its_maximum_age() throws Exception {
    serve(
        LIST,
        (request, response) -> {
          attempts.incrementAndGet();
          Context.current().addListener(context -> cancelled.countDown(), Runnable::run);
          while (!Context.current().isCancelled()) {
            response.onNext(request);
            Thread.onSpinWait();
          }
        });
    await()
        .until(() -> {
          assertThatThrownBy(() -> list(channel("streamAge=100ms"), LIST))
              .satisfies(
                  e -> assertThat(status(e).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED));
          return attempts.get() > 0; // The stream may expire before it reaches the server.
        });
    cancelled.await();
  }

  @Test
  void a_bidirectional_stream_delivers_all_messages_in_order() throws Exception {
    server =
        TestServer.of(
            TALK,
            ServerCalls.asyncBidiStreamingCall(response ->
                new StreamObserver<>() {
                  @Override
                  public void onNext(String message) {
                    response.onNext(message + "!");
                  }

                  @Override
                  public void onError(Throwable failure) {}

                  @Override
                  public void onCompleted() {
                    response.onCompleted();
                  }
                }),
            any -> {});
    List<String> received = new ArrayList<>();
    CompletableFuture<Void> end = new CompletableFuture<>();
    StreamObserver<String> requests =
        ClientCalls.asyncBidiStreamingCall(
            channel("streamBuffer=3").newCall(TALK, CallOptions.DEFAULT),
            new StreamObserver<>() {
              @Override
              public void onNext(String message) {
                received.add(message);
              }

              @Override
              public void onError(Throwable failure) {
                end.completeExceptionally(failure);
              }

              @Override
              public void onCompleted() {
                end.complete(null);
              }
            });
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      requests.onNext("m" + i);
      expected.add("m" + i + "!");
    }
    requests.onCompleted();
    end.join();
    assertThat(received).isEqualTo(expected);
  }

  @Test
  void a_stream_can_be_cancelled_during_its_backoff() throws IOException {
    // A pushback sets the delay, because a backoff has full jitter and can be arbitrarily short.
    serve(
        LIST,
        (request, response) -> {
          attempts.incrementAndGet();
          Metadata trailers = new Metadata();
          trailers.put(Failures.PUSHBACK, "3600000");
          response.onError(Status.UNAVAILABLE.asException(trailers));
        });
    ResponseFuture result = new ResponseFuture();
    ClientCall<String, String> call = channel("").newCall(LIST, CallOptions.DEFAULT);
    ClientCalls.asyncServerStreamingCall(call, "a", result);
    await().until(() -> attempts.get() > 0);
    call.cancel("enough", null);
    assertThat(result).failsWithin(Duration.ofSeconds(30));
    assertThat(attempts).hasValue(1);
  }

  @Test
  void a_stream_is_refused_while_the_breaker_is_open() throws IOException {
    serve(
        CHANGE,
        (request, response) -> {
          attempts.incrementAndGet();
          response.onError(Status.INTERNAL.asException());
        });
    ManagedChannel channel = channel("window=10, windowMin=10, openFirst=1h, openMax=1h");
    for (int i = 0; i < 10; i++) {
      assertThatThrownBy(() -> list(channel, CHANGE)).hasMessageContaining("INTERNAL");
    }
    assertThatThrownBy(() -> list(channel, CHANGE))
        .hasMessageContaining("stock: the circuit breaker is open");
    assertThat(attempts).hasValue(10);
  }

  @Test
  void a_rejected_retry_is_refunded_to_the_budget() throws IOException {
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
    Policy policy = Policy.of("stock", PolicyConfig.parse("backoff=1ms"), breaker);
    RetryBudget budget = policy.runtime().settings().budget();
    while (budget.saved() < RetryBudget.SAVED_MAX) {
      budget.called();
    }
    serve(
        LIST,
        (request, response) -> {
          breaker.transitionToForcedOpenState();
          failingAfter(0).invoke(request, response);
        });

    assertThatThrownBy(() -> list(server.channel(policy), LIST))
        .satisfies(e -> assertThat(status(e).getCode()).isEqualTo(Status.Code.UNAVAILABLE));
    assertThat(attempts).hasValue(1);
    assertThat(budget.saved()).isEqualTo(RetryBudget.SAVED_MAX);
  }
}
