package io.quorate.resilience;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.EquivalentAddressGroup;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Per-endpoint circuit breakers in the gRPC load balancer, with real connections. */
@Timeout(300)
class EndpointBreakersTest {
  private static final MethodDescriptor<String, String> FIND = TextMethod.unary("Stock/Find", true);
  private static final MethodDescriptor<String, String> LIST =
      TextMethod.of(MethodDescriptor.MethodType.SERVER_STREAMING, "Stock/Find", true);
  private static final String STAYS_OPEN = "window=10, windowMin=10, openFirst=1h, openMax=1h";

  private final List<AtomicInteger> calls = new ArrayList<>();
  private final List<TestServer> servers = new ArrayList<>();

  /** Servers with an index below this number fail. */
  private volatile int failing;

  private final NameResolverProvider names = new Names();

  /** Created by {@link #start} in each test. */
  private ManagedChannel channel;

  /** Resolves any name to all servers. */
  private final class Names extends NameResolverProvider {
    @Override
    protected boolean isAvailable() {
      return true;
    }

    @Override
    protected int priority() {
      return 5;
    }

    @Override
    public String getDefaultScheme() {
      return "test-servers";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
      return new NameResolver() {
        @Override
        public String getServiceAuthority() {
          return "stock";
        }

        @Override
        public void start(Listener2 listener) {
          List<EquivalentAddressGroup> all =
              servers.stream()
                  .map(each -> new InetSocketAddress(InetAddress.getLoopbackAddress(), each.port()))
                  .map(EquivalentAddressGroup::new)
                  .toList();
          args.getSynchronizationContext()
              .execute(() -> {
                listener.onResult2(
                    ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(all))
                        .build());
              });
        }

        @Override
        public void shutdown() {}
      };
    }
  }

  private void start(int count, String policy) throws IOException {
    for (int i = 0; i < count; i++) {
      int index = i;
      AtomicInteger own = new AtomicInteger();
      calls.add(own);
      servers.add(
          TestServer.unary(
              FIND,
              request -> {
                own.incrementAndGet();
                if (request.equals("slow")) {
                  Thread.sleep(Duration.ofMillis(5));
                }
                if (index < failing) {
                  throw Status.INTERNAL.asException();
                }
                return request;
              },
              any -> {}));
    }
    NameResolverRegistry.getDefaultRegistry().register(names);
    channel =
        NettyChannelBuilder.forTarget("test-servers:///stock", InsecureChannelCredentials.create())
            .defaultServiceConfig(
                Map.of(
                    "loadBalancingConfig",
                    List.of(Map.of("quorate_breaker", Map.of("policy", policy)))))
            .build();
    // Wait until all servers are connected. Use streams, because unary calls could count as slow
    // on a busy machine.
    await()
        .until(() -> {
          list("a");
          return calls.stream().allMatch(each -> each.get() > 0);
        });
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    servers.forEach(TestServer::close);
    NameResolverRegistry.getDefaultRegistry().deregister(names);
  }

  private boolean call() {
    try {
      return !ClientCalls.blockingUnaryCall(channel, FIND, CallOptions.DEFAULT, "a").isEmpty();
    } catch (StatusRuntimeException e) {
      assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.INTERNAL);
      return false;
    }
  }

  private void list(String request) {
    ClientCalls.blockingServerStreamingCall(channel, LIST, CallOptions.DEFAULT, request)
        .forEachRemaining(response -> assertThat(response).isEqualTo(request));
  }

  private int failed(int count) {
    int failed = 0;
    for (int i = 0; i < count; i++) {
      failed += call() ? 0 : 1;
    }
    return failed;
  }

  @Test
  @Tag("integration")
  void a_failing_server_is_ejected() throws IOException {
    start(4, STAYS_OPEN);
    failing = 1;
    assertThat(failed(1_000)).isBetween(5, 10);
    assertThat(failed(1_000)).isZero();
  }

  @Test
  void a_long_stream_does_not_count_as_a_slow_call() throws IOException {
    start(2, STAYS_OPEN + ", slowAfter=1ms, slowRate=50%, failureRate=100%");
    int before = calls.get(0).get();
    for (int i = 0; i < 60; i++) {
      list("slow");
    }
    assertThat(calls.get(0).get() - before).isEqualTo(30);
  }

  @Tag("integration")
  @Test
  void at_most_half_of_the_servers_are_ejected() throws IOException {
    start(4, STAYS_OPEN);
    failing = 3;
    failed(1_000);
    AtomicInteger good = calls.get(3);
    int before = good.get();
    int failed = failed(900);
    // Two servers are ejected; the third failing one shares the calls with the healthy one.
    assertThat(failed).isBetween(300, 600);
    assertThat(good.get() - before).isEqualTo(900 - failed);
  }

  @Test
  @Tag("integration")
  void a_recovered_server_is_readmitted() throws IOException {
    start(2, "window=10, windowMin=10, openFirst=1ms, openMax=1ms");
    failing = 1;
    failed(100);
    failing = 0;
    AtomicInteger first = calls.get(0);
    int before = first.get();
    await()
        .until(() -> {
          assertThat(call()).isTrue();
          return first.get() - before >= 100;
        });
  }

  @Test
  void invalid_settings_are_rejected_with_the_violated_rule() throws IOException {
    start(1, "");
    EndpointBreakerProvider provider = new EndpointBreakerProvider();
    assertThat(error(provider, Map.of("policy", "window=3")))
        .isEqualTo("policy: window: 3 (expected: 10..10000)");
    assertThat(error(provider, Map.of("policy", 3.0)))
        .isEqualTo("policy: 3.0 (expected: a string)");
    assertThat(error(provider, Map.of("childPolicy", "round_robin")))
        .isEqualTo("childPolicy: round_robin (expected: a list of policies)");
    assertThat(error(provider, Map.of("childPolicy", List.of(Map.of("none", Map.of())))))
        .contains("none");
  }

  private static String error(EndpointBreakerProvider provider, Map<String, ?> config) {
    Status error = requireNonNull(provider.parseLoadBalancingPolicyConfig(config).getError());
    return requireNonNull(error.getDescription());
  }
}
