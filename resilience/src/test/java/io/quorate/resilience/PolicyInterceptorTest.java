package io.quorate.resilience;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Unary gRPC calls under a policy, with blocking stubs. */
@Timeout(300)
@Tag("repeat")
class PolicyInterceptorTest {
  private static final MethodDescriptor<String, String> FIND = TextMethod.unary("Stock/Find", true);
  private static final MethodDescriptor<String, String> TAKE =
      TextMethod.unary("Stock/Take", false);

  private final AtomicInteger requests = new AtomicInteger();
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private final String name = InProcessServerBuilder.generateName();
  private Server server;
  private ManagedChannel channel;

  /**
   * Fails with the status that the request names, never responds to "hang", and otherwise echoes.
   */
  private ServerCalls.UnaryMethod<String, String> handler() {
    return (request, response) -> {
      boolean isFirst = requests.incrementAndGet() == 1;
      if (request.equals("hang") || (!isFirst && request.endsWith(" then hang"))) {
        Context.current().addListener(context -> cancelled.countDown(), Runnable::run);
      } else if (request.startsWith("always ") || (isFirst && request.startsWith("once "))) {
        Status.Code code = Status.Code.valueOf(request.split(" ")[1]);
        response.onError(code.toStatus().asRuntimeException());
      } else {
        response.onNext(request);
        response.onCompleted();
      }
    };
  }

  @BeforeEach
  void start() throws IOException {
    server =
        InProcessServerBuilder.forName(name)
            .addService(
                ServerServiceDefinition.builder("Stock")
                    .addMethod(FIND, ServerCalls.asyncUnaryCall(handler()))
                    .addMethod(TAKE, ServerCalls.asyncUnaryCall(handler()))
                    .build())
            .build()
            .start();
    channel = InProcessChannelBuilder.forName(name).build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  private String call(MethodDescriptor<String, String> method, String request, String config) {
    Policy policy = Policy.of("stock", PolicyConfig.parse("timeout=1h, backoff=1ms, " + config));
    return call(method, request, policy);
  }

  private String call(MethodDescriptor<String, String> method, String request, Policy policy) {
    return ClientCalls.blockingUnaryCall(
        ClientInterceptors.intercept(channel, new PolicyInterceptor(policy)),
        method,
        CallOptions.DEFAULT,
        request);
  }

  private static Status.Code code(Throwable failure) {
    return ((StatusRuntimeException) failure).getStatus().getCode();
  }

  @Test
  void an_idempotent_method_is_retried() {
    assertThat(call(FIND, "once UNAVAILABLE", "")).isEqualTo("once UNAVAILABLE");
    assertThat(requests).hasValue(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNARY", "SERVER_STREAMING"})
  void any_method_is_retried_while_the_connection_is_refused(MethodDescriptor.MethodType type) {
    ClientInterceptor counter =
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            requests.incrementAndGet();
            return next.newCall(method, options);
          }
        };
    Policy policy = Policy.of("stock", PolicyConfig.parse("timeout=1h, backoff=1ms, attempts=3"));
    channel.shutdownNow();
    channel =
        policy.channel(
            ManagedChannelBuilder.forAddress("127.0.0.1", Ports.reserve())
                .usePlaintext()
                .intercept(counter));
    MethodDescriptor<String, String> take = TextMethod.of(type, "Stock/Take", false);

    assertThatThrownBy(
            () -> ClientCalls.blockingUnaryCall(channel, take, CallOptions.DEFAULT, "lamp"))
        .hasRootCauseInstanceOf(ConnectException.class);
    assertThat(requests).hasValue(3);
  }

  /** Otherwise gRPC's retries would multiply those of the policy. */
  @Test
  void retries_of_the_service_config_have_no_effect() {
    Map<String, ?> retries =
        Map.of(
            "maxAttempts",
            4.0,
            "initialBackoff",
            "0.001s",
            "maxBackoff",
            "0.001s",
            "backoffMultiplier",
            1.0,
            "retryableStatusCodes",
            List.of("UNAVAILABLE"));
    Map<String, ?> config =
        Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of()), "retryPolicy", retries)));
    Policy policy = Policy.of("stock", PolicyConfig.parse("timeout=1h, attempts=1"));
    ManagedChannel both =
        policy.channel(InProcessChannelBuilder.forName(name).defaultServiceConfig(config));
    assertThatThrownBy(() ->
            ClientCalls.blockingUnaryCall(both, FIND, CallOptions.DEFAULT, "always UNAVAILABLE"))
        .satisfies(failure -> assertThat(code(failure)).isEqualTo(Status.Code.UNAVAILABLE));
    both.shutdownNow();
    assertThat(requests).hasValue(1);
  }

  @Test
  void a_non_idempotent_method_is_not_retried_and_returns_its_status() {
    assertThatThrownBy(() -> call(TAKE, "once UNAVAILABLE", ""))
        .satisfies(failure -> assertThat(code(failure)).isEqualTo(Status.Code.UNAVAILABLE));
    assertThat(requests).hasValue(1);
  }

  @Test
  void a_timeout_fails_the_call_and_cancels_it_on_the_server() throws InterruptedException {
    Policy policy = Policy.of("stock", PolicyConfig.parse("timeout=50ms, attempts=1"));
    await()
        .until(() -> {
          assertThatThrownBy(() -> call(FIND, "hang", policy))
              .satisfies(
                  failure -> assertThat(code(failure)).isEqualTo(Status.Code.DEADLINE_EXCEEDED));
          return requests.get() > 0; // The timeout may expire before the call reaches the server.
        });
    cancelled.await();
  }

  @Test
  void cancelling_the_callers_context_cancels_a_retry() {
    Context.CancellableContext callers = Context.current().withCancellation();
    callers.run(() -> {
      Policy policy = Policy.of("stock", PolicyConfig.parse("backoff=1ms, timeout=1h"));
      Thread.startVirtualThread(() -> {
        await().until(() -> requests.get() >= 2);
        callers.cancel(null);
      });
      assertThatThrownBy(() -> call(FIND, "once UNAVAILABLE then hang", policy))
          .satisfies(failure -> assertThat(code(failure)).isEqualTo(Status.Code.CANCELLED));
    });
  }

  @Test
  void a_failure_is_marked_as_not_retryable_once_retries_are_exhausted() {
    assertThatThrownBy(() -> call(FIND, "always UNAVAILABLE", "attempts=2, retriesPerSecond=0"))
        .satisfies(
            failure -> assertThat(GivenUpException.isIn(failure)).as("%s", failure).isTrue());
  }

  @Test
  void a_classifier_sees_the_response_message() {
    Classifier first =
        reply ->
            requests.get() == 1 && "echo".equals(reply)
                ? Classification.failure().retryable()
                : null;

    assertThat(
            call(
                FIND, "echo", Policy.of("stock", PolicyConfig.parse("timeout=1h")).classify(first)))
        .isEqualTo("echo");
    assertThat(requests).hasValue(2);
  }

  @Test
  void the_response_headers_of_a_failed_call_reach_the_caller() throws IOException {
    Metadata.Key<String> id = Metadata.Key.of("request-id", Metadata.ASCII_STRING_MARSHALLER);
    ServerCallHandler<String, String> failsAfterHeaders =
        (call, ignored) -> {
          Metadata sent = new Metadata();
          sent.put(id, "4711");
          call.sendHeaders(sent);
          call.close(Status.NOT_FOUND, new Metadata());
          return new ServerCall.Listener<>() {};
        };
    AtomicReference<Metadata> headers = new AtomicReference<>();
    try (TestServer failing = TestServer.of(FIND, failsAfterHeaders, any -> {})) {
      Channel capturing =
          ClientInterceptors.intercept(
              failing.channel(Policy.of("stock", PolicyConfig.parse("timeout=1h"))),
              MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()));

      assertThatThrownBy(
              () -> ClientCalls.blockingUnaryCall(capturing, FIND, CallOptions.DEFAULT, "any"))
          .hasMessage("NOT_FOUND");
    }
    assertThat(headers.get().get(id)).isEqualTo("4711");
  }

  @Test
  void a_refused_call_is_unavailable_and_not_sent() {
    Policy policy =
        Policy.of(
            "stock",
            PolicyConfig.parse("timeout=1h, window=10, windowMin=10, openFirst=1h, openMax=1h"));
    for (int i = 0; i < 10; i++) {
      assertThatThrownBy(() -> call(TAKE, "always INTERNAL", policy))
          .satisfies(failure -> assertThat(code(failure)).isEqualTo(Status.Code.INTERNAL));
    }
    assertThatThrownBy(() -> call(TAKE, "echo", policy))
        .satisfies(failure -> assertThat(code(failure)).isEqualTo(Status.Code.UNAVAILABLE))
        .hasMessageContaining("stock: the circuit breaker is open")
        .satisfies(failure -> assertThat(GivenUpException.isIn(failure)).isTrue());
    assertThat(requests).hasValue(10);
  }
}
