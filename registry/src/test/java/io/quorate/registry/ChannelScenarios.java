package io.quorate.registry;

import static io.quorate.testsupport.Await.await;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.EtcdFake;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RangeResponse;
import io.quorate.harness.Ports;
import io.quorate.registry.grpc.RegistryNameResolverProvider;
import io.quorate.registry.grpc.ServerDrain;
import io.quorate.registry.grpc.SimulatedBalancing;
import io.quorate.testkit.sim.SimWorld;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Channels to real servers on the loopback interface, with the fake etcd and an installed one. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
abstract class ChannelScenarios {
  /** The default timeout of 3 s is too short for the first call of a JVM on a busy machine. */
  private static final RegistryConfig LONG_TIMEOUTS =
      RegistryConfig.defaults().timeout(Duration.ofMinutes(1));

  private final AutoCloseable etcd;
  private final Runnable killEtcd;
  private final Registry registry;

  /** The registry with the layout in which servers register and clients look for them. */
  private Registry discovery;

  private final List<Server> servers = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private volatile boolean isStopped;

  /** The total number of connections that the servers have accepted. */
  private final AtomicInteger connections = new AtomicInteger();

  ChannelScenarios(boolean isInstalled, Path directory) throws Exception {
    Channel channel;
    if (isInstalled) {
      InstalledEtcd installed = new InstalledEtcd(directory);
      installed.awaitConnection(); // Calls fail while etcd is unavailable.
      etcd = installed;
      killEtcd = installed::kill;
      channel = installed.channel();
    } else {
      EtcdFake fake = EtcdFake.start();
      Faults connection = new Faults();
      etcd = fake;
      killEtcd = connection::kill;
      channel = ClientInterceptors.intercept(fake.channel(), connection);
    }
    registry = Registry.connect(EtcdAddress.of(channel), LONG_TIMEOUTS);
    discovery = registry;
  }

  @AfterEach
  void close() throws Exception {
    isStopped = true;
    channels.forEach(ManagedChannel::shutdownNow);
    registry.close();
    servers.forEach(Server::shutdownNow);
    etcd.close();
  }

  /** Starts and registers a server that responds with its number. */
  private Registration serve(int number, String version) throws IOException {
    return serve(number, version, new ServerDrain());
  }

  private Registration serve(int number, String version, ServerDrain drain) throws IOException {
    return serve(
        version,
        drain,
        caller -> {
          caller.onNext(RangeResponse.newBuilder().setCount(number).build());
          caller.onCompleted();
        });
  }

  private Registration serve(
      String version, ServerDrain drain, Consumer<StreamObserver<RangeResponse>> handler)
      throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addStreamTracerFactory(drain)
            .addTransportFilter(
                new ServerTransportFilter() {
                  @Override
                  public Attributes transportReady(Attributes attributes) {
                    connections.incrementAndGet();
                    return attributes;
                  }
                })
            .addService(
                new KVGrpc.KVImplBase() {
                  @Override
                  public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
                    handler.accept(caller);
                  }
                })
            .build()
            .start();
    servers.add(server);
    Registration registration =
        discovery.register(
            Instance.of("orders", "127.0.0.1")
                .port(Instance.GRPC, server.getPort())
                .metadata("version", version));
    registration.published().join();
    return registration;
  }

  private KVGrpc.KVBlockingStub client(String target) {
    return client(target, discovery);
  }

  private KVGrpc.KVBlockingStub client(String target, Registry registry) {
    // #region channel
    ManagedChannel channel =
        Grpc.newChannelBuilder(target, InsecureChannelCredentials.create())
            .setNameResolverArg(RegistryNameResolverProvider.REGISTRY, registry)
            .build();
    // #endregion
    channels.add(channel);
    return KVGrpc.newBlockingStub(channel);
  }

  private KVGrpc.KVBlockingStub client(Map<String, ?> serviceConfig) {
    ManagedChannel channel =
        Grpc.newChannelBuilder("registry:///orders", InsecureChannelCredentials.create())
            .setNameResolverArg(RegistryNameResolverProvider.REGISTRY, registry)
            .setNameResolverArg(RegistryNameResolverProvider.SERVICE_CONFIG, serviceConfig)
            .build();
    channels.add(channel);
    return KVGrpc.newBlockingStub(channel);
  }

  private static long call(KVGrpc.KVBlockingStub client) {
    return client
        .withWaitForReady()
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .range(RangeRequest.getDefaultInstance())
        .getCount();
  }

  private static void awaitResponsesFrom(KVGrpc.KVBlockingStub client, Long... numbers) {
    await()
        .until(
            () -> Stream.generate(() -> call(client)).limit(50).collect(toSet()),
            Set.of(numbers)::equals);
  }

  /**
   * Runs clients that call in a loop, with a delay between calls. Completes with the call count.
   */
  private CompletableFuture<Long> load(int clients, Duration between) {
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    List<CompletableFuture<Long>> all =
        Stream.generate(() -> client("registry:///orders"))
            .limit(clients)
            .map(client -> CompletableFuture.supplyAsync(() -> calls(client, between), threads))
            .toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
        .thenApply(done -> all.stream().mapToLong(CompletableFuture::join).sum())
        .whenComplete((sum, failed) -> threads.shutdown());
  }

  private long calls(KVGrpc.KVBlockingStub client, Duration between) {
    long count = 0;
    while (!isStopped || count < 2) {
      client.range(RangeRequest.getDefaultInstance());
      count++;
      try {
        Thread.sleep(between);
      } catch (InterruptedException stop) {
        throw new IllegalStateException(stop);
      }
    }
    return count;
  }

  @Test
  void calls_go_to_all_serving_instances_that_match_the_target() throws Exception {
    serve(1, "1");
    Registration second = serve(2, "1");
    KVGrpc.KVBlockingStub client = client("registry:///orders");
    awaitResponsesFrom(client, 1L, 2L);
    serve(3, "2");
    awaitResponsesFrom(client, 1L, 2L, 3L);
    second.update(instance -> instance.status(Instance.Status.DRAINING));
    awaitResponsesFrom(client, 1L, 3L);
    awaitResponsesFrom(client("registry:///orders?version=2"), 3L);
  }

  @Test
  void channels_find_servers_in_the_layouts_of_other_languages() throws Exception {
    for (ServiceLayout layout : List.of(ServiceLayout.endpoints("a"), ServiceLayout.hostPort(""))) {
      discovery = registry.withLayout(layout);
      serve(1, "1");
      Registration second = serve(2, "2");
      KVGrpc.KVBlockingStub client = client("registry:///orders");
      awaitResponsesFrom(client, 1L, 2L);
      second.update(instance -> instance.status(Instance.Status.DRAINING));
      awaitResponsesFrom(client, 1L);
    }
    assertThat(registry.services().join()).isEmpty();
  }

  @Test
  @Tag("integration")
  void no_call_fails_when_etcd_is_killed() throws Exception {
    serve(1, "1");
    serve(2, "1");
    ServiceView view = registry.view("orders");
    view.when(seen -> seen.serving().size() == 2).join();
    CompletableFuture<Long> calls = load(50, Duration.ofMillis(20));
    KVGrpc.KVBlockingStub client = client("registry:///orders");
    awaitResponsesFrom(client, 1L, 2L);
    killEtcd.run();
    await().until(() -> view.current().freshness() instanceof Freshness.Stale);
    awaitResponsesFrom(client, 1L, 2L);
    assertThat(view.current().serving()).hasSize(2);
    isStopped = true;
    assertThat(calls.join()).isGreaterThan(50);
  }

  /** About 500 calls a second, where the machine is fast enough. */
  @Tag("integration")
  @Test
  void no_call_fails_while_all_servers_are_replaced() throws Exception {
    List<ServerDrain> drains = new ArrayList<>();
    List<Registration> registrations = new ArrayList<>();
    for (int number = 0; number < 3; number++) {
      drains.add(new ServerDrain());
      registrations.add(serve(number, "1", drains.get(number)));
    }
    awaitResponsesFrom(client("registry:///orders"), 0L, 1L, 2L);
    CompletableFuture<Long> calls = load(10, Duration.ofMillis(20));
    for (int number = 0; number < 3; number++) {
      serve(number + 3, "2");
      drains.get(number).end(registrations.get(number), servers.get(number));
    }
    awaitResponsesFrom(client("registry:///orders"), 3L, 4L, 5L);
    isStopped = true;
    assertThat(calls.join()).isGreaterThan(100);
  }

  /** Returns the share of 500 calls that a server gets, starting 100 calls after its first. */
  private double share(AtomicInteger calls, Duration deadline) {
    KVGrpc.KVBlockingStub client = client("registry:///orders");
    Supplier<String> call =
        () -> callError(client.withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS));
    await().until(call::get, any -> calls.get() > 0);
    int first = 100;
    int others = 500;
    int before = 0;
    for (int i = 0; i < first + others; i++) {
      if (i == first) {
        before = calls.get();
      }
      String unused = call.get();
    }
    return (double) (calls.get() - before) / others;
  }

  @Test
  @Tag("integration")
  void a_server_that_fails_fast_gets_few_calls() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    for (int number = 1; number <= 4; number++) {
      serve(number, "1");
    }
    serve(
        "1",
        new ServerDrain(),
        caller -> {
          calls.incrementAndGet();
          caller.onError(Status.UNAVAILABLE.asException());
        });
    // After n failures it keeps a call with a chance of at most (1.2 · 0.95ⁿ)⁴, so it gets 25 of
    // the
    // 500 with a chance of 2e-14.
    assertThat(share(calls, Duration.ofMinutes(1))).isLessThan(0.05);
  }

  @Tag("integration")
  @Test
  void a_server_that_hangs_gets_few_calls() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    for (int number = 1; number <= 4; number++) {
      serve(number, "1");
    }
    serve("1", new ServerDrain(), caller -> calls.incrementAndGet());
    assertThat(share(calls, Duration.ofMillis(200))).isLessThan(0.05);
  }

  @Test
  @Tag("integration")
  void at_least_half_of_the_servers_get_calls_when_all_fail() throws Exception {
    Set<Integer> called = ConcurrentHashMap.newKeySet();
    for (int number = 1; number <= 5; number++) {
      int serverNumber = number;
      serve(
          "1",
          new ServerDrain(),
          caller -> {
            called.add(serverNumber);
            caller.onError(Status.UNAVAILABLE.asException());
          });
    }
    // Freeze the policy's clock, or a server with one slow call would get no further ones.
    try (SimulatedBalancing balancing = new SimulatedBalancing(new SimWorld(1))) {
      KVGrpc.KVBlockingStub client = client(balancing.serviceConfig());
      await()
          .until(() -> {
            assertThat(callError(client)).startsWith("UNAVAILABLE");
            return called.size() == 5;
          });
      for (int round = 0; round < 5; round++) {
        called.clear();
        for (int i = 0; i < 200; i++) {
          assertThat(callError(client)).startsWith("UNAVAILABLE");
        }
        assertThat(called).hasSizeGreaterThanOrEqualTo(3);
      }
    }
  }

  private static final Map<String, ?> EJECTS_IMMEDIATELY =
      Map.of(
          "loadBalancingConfig",
          List.of(
              Map.of(
                  "outlier_detection_experimental",
                  Map.of(
                      "interval",
                      "0.1s",
                      "baseEjectionTime",
                      "5s",
                      "maxEjectionPercent",
                      100.0,
                      "failurePercentageEjection",
                      Map.of("minimumHosts", 1.0, "requestVolume", 1.0),
                      "childPolicy",
                      List.of(Map.of("registry_least_loaded", Map.of()))))));

  /** gRPC's outlier detection cannot accept a new subchannel for an address that it has ejected. */
  @Tag("integration")
  @Test
  void an_ejected_server_gets_calls_again_after_it_drains_and_returns() throws Exception {
    AtomicBoolean isHealthy = new AtomicBoolean();
    Registration server =
        serve(
            "1",
            new ServerDrain(),
            caller -> {
              if (isHealthy.get()) {
                caller.onNext(RangeResponse.getDefaultInstance());
                caller.onCompleted();
              } else {
                caller.onError(Status.UNAVAILABLE.withDescription("not well").asException());
              }
            });
    KVGrpc.KVBlockingStub client = client(EJECTS_IMMEDIATELY);
    await().until(() -> callError(client).contains("eject"));
    isHealthy.set(true);
    server.update(now -> now.status(Instance.Status.DRAINING));
    await().until(() -> callError(client).contains("no instance is serving"));
    server.update(now -> now.status(Instance.Status.SERVING));
    String callError =
        await().until(() -> callError(client), reason -> !reason.startsWith("UNAVAILABLE"));
    assertThat(callError).isEmpty();
  }

  /** Makes a call, and returns its error message or an empty string on success. */
  private static String callError(KVGrpc.KVBlockingStub client) {
    try {
      client.range(RangeRequest.getDefaultInstance());
      return "";
    } catch (StatusRuntimeException failed) {
      return String.valueOf(failed.getMessage());
    }
  }

  @Test
  void an_unresolvable_host_is_named_in_the_error() {
    String tooLong = "x".repeat(64);
    registry.register(Instance.of("orders", tooLong).port(Instance.GRPC, 1)).published().join();
    KVGrpc.KVBlockingStub client = client("registry:///orders");
    assertThatThrownBy(() -> client.range(RangeRequest.getDefaultInstance()))
        .hasMessageContaining("no address for [" + tooLong + "]");
  }

  @Test
  @Tag("integration")
  void a_client_connects_to_fifty_servers_and_keeps_them_when_metadata_changes() throws Exception {
    List<Registration> registrations = new ArrayList<>();
    for (int number = 1; number <= 60; number++) {
      registrations.add(serve(number, "1"));
    }
    KVGrpc.KVBlockingStub client = client("registry:///orders");
    await().until(() -> call(client), any -> connections.get() >= 50);
    registrations.forEach(each -> each.update(now -> now.weight(10).metadata("version", "2")));
    ServiceView view = registry.view("orders");
    view.when(now -> now.serving().stream().allMatch(each -> each.metadata().containsValue("2")))
        .join();
    for (int i = 0; i < 200; i++) {
      call(client);
    }
    assertThat(connections).hasValue(50);
  }

  @Test
  void a_channel_can_be_created_before_its_service_is_registered() throws Exception {
    KVGrpc.KVBlockingStub client = client("registry:///orders");
    assertThatThrownBy(() -> client.range(RangeRequest.getDefaultInstance()))
        .hasMessage("UNAVAILABLE: orders: no instance is serving (0 are registered)");
    serve(1, "1");
    assertThat(call(client)).isEqualTo(1);
  }

  @Test
  void a_channel_can_have_timeouts_and_a_policy_of_its_own() {
    Instance down = Instance.of("orders", "127.0.0.1").port(Instance.GRPC, Ports.reserve());
    registry.register(down).published().join();
    Map<String, ?> config =
        Map.of(
            "methodConfig",
            List.of(Map.of("name", List.of(Map.of()), "timeout", "0.2s", "waitForReady", true)),
            "loadBalancingConfig",
            List.of(Map.of("round_robin", Map.of())));

    // Without this service config, the call would fail immediately with UNAVAILABLE.
    assertThat(callError(client(config))).startsWith("DEADLINE_EXCEEDED");
  }

  @Test
  void malformed_targets_are_rejected() {
    for (String wrong : List.of("registry://host/orders", "registry:///a/b", "registry:///a?b")) {
      assertThatThrownBy(() -> client(wrong).range(RangeRequest.getDefaultInstance()))
          .as(wrong)
          .hasMessageContaining("(expected: ");
    }
  }
}
