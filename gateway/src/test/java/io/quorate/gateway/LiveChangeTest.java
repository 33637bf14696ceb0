package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.EtcdNode;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.gateway.shop.ShopProto;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registration;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import io.quorate.testsupport.Scaled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Configuration reloads and upstream crashes under a load of 2,000 requests per second. */
@Timeout(300)
@Tag("extended")
@Tag("scaled")
class LiveChangeTest {
  private static final int CHANGES = Scaled.count(20, 100);
  private static final int CALLS_BETWEEN = 50;

  /** A server that never responds to requests for {@code items/held}. */
  private static final class Store extends ShopGrpc.ShopImplBase {

    final Server server;
    private final Consumer<String> requested;

    Store() throws IOException {
      this(0, name -> {});
    }

    Store(int port, Consumer<String> requested) throws IOException {
      this.requested = requested;
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
              .addService(this)
              .build()
              .start();
    }

    @Override
    public void getItem(GetItemRequest request, StreamObserver<Item> response) {
      requested.accept(request.getName());
      if (request.getName().equals("items/held")) {

        return;
      }
      response.onNext(Item.newBuilder().setName(request.getName()).build());
      response.onCompleted();
    }
  }

  /**
   * A {@link Store} in a child process. It prints its port, and each item name on its first
   * request.
   */
  static final class StoreProcess implements AutoCloseable {
    final Set<String> requested = ConcurrentHashMap.newKeySet();
    final ChildProcess process;

    StoreProcess(int port) throws IOException, InterruptedException {
      process =
          Command.java(StoreProcess.class, Command.SHORT_LIVED).with(port).start(requested::add);
      process.awaitReady(() -> requested.contains("listening on " + port));
    }

    public static void main(String[] arguments) throws IOException {
      Set<String> known = ConcurrentHashMap.newKeySet();
      Store store =
          new Store(
              Integer.parseInt(arguments[0]),
              name -> {
                if (known.add(name)) {
                  System.out.println(name);
                }
              });
      System.out.println("listening on " + store.server.getPort());
      System.exit(System.in.read()); // Ends with the test's process.
    }

    /** Kills the process with SIGKILL. */
    void kill() {
      process.close();
    }

    @Override
    public void close() {
      kill();
    }
  }

  /**
   * Bounds the calls in flight, each of which needs a connection. On a slow machine the load
   * generator blocks here and catches up later, so no call is skipped.
   */
  private final Semaphore inFlightPermits = new Semaphore(4_000);

  private final HttpClient client = HttpClient.newHttpClient();
  private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger requested = new AtomicInteger();
  private final AtomicInteger completed = new AtomicInteger();

  /** The sequence numbers of the failed calls. */
  private final Queue<Integer> failures = new ConcurrentLinkedQueue<>();

  private EtcdNode etcd;
  private Registry registry;
  private Path file;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    etcd = EtcdNode.temporary();
    registry =
        Registry.connect(
            EtcdAddress.of(etcd.endpoint()), RegistryConfig.defaults().ttl(Duration.ofMinutes(1)));
    file = directory.resolve("gateway.yaml");
  }

  @AfterEach
  void stop() {
    scheduler.shutdownNow();
    client.shutdownNow();
    registry.close();
    etcd.close();
  }

  private Registration register(int port) {
    Registration registration =
        registry.register(Instance.of("shop", "127.0.0.1").port(Instance.GRPC, port));
    registration.published().join();
    return registration;
  }

  /**
   * Writes configuration N, which adds the path {@code /N/items/…}. Even numbers route through the
   * registry, and odd numbers to a fixed address.
   */
  private Path write(int number, Store store) throws IOException {
    FileDescriptorProto.Builder shop = ShopProto.getDescriptor().toProto().toBuilder();
    MethodDescriptorProto.Builder getItem = shop.getServiceBuilder(0).getMethodBuilder(0);
    HttpRule rule = getItem.getOptions().getExtension(AnnotationsProto.http);
    getItem
        .getOptionsBuilder()
        .setExtension(
            AnnotationsProto.http,
            rule.toBuilder()
                .addAdditionalBindings(
                    HttpRule.newBuilder().setGet("/" + number + "/{name=items/*}"))
                .build());
    Files.write(
        file.resolveSibling("shop.pb"),
        FileDescriptorSet.newBuilder().addFile(shop).build().toByteArray());
    return Files.writeString(
        file,
        """
        listen: 127.0.0.1:0
        etcd: %s
        services:
          - name: shop.Shop
            to: %s
            descriptors: shop.pb
        """
            .formatted(
                etcd.endpoint(),
                number % 2 == 0
                    ? "registry:///shop"
                    : "dns:///127.0.0.1:" + store.server.getPort()));
  }

  private static HttpRequest request(Gateway gateway, String item) {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + gateway.address().getPort() + "/v1/items/" + item))
        .build();
  }

  private void startLoad(Gateway gateway) {
    var unused =
        scheduler.scheduleAtFixedRate(
            () -> {
              inFlightPermits.acquireUninterruptibly();
              int call = requested.incrementAndGet();
              var unusedCall =
                  client
                      .sendAsync(request(gateway, "tea"), BodyHandlers.ofString())
                      .whenComplete((response, problem) -> {
                        if (problem != null || response.statusCode() != 200) {
                          failures.add(call);
                        }
                        inFlightPermits.release();
                        completed.incrementAndGet();
                      });
            },
            0,
            500,
            TimeUnit.MICROSECONDS);
  }

  private void awaitCalls(int more) {
    int enough = completed.get() + more;
    await().until(() -> completed.get() >= enough);
  }

  @Test
  void no_call_fails_during_reloads_under_load() throws Exception {
    Store store = new Store();
    register(store.server.getPort());
    try (Gateway gateway = Gateway.start(write(0, store))) {
      startLoad(gateway);
      for (int number = 1; number <= CHANGES; number++) {
        gateway.reload(write(number, store));
        assertThat(gateway.routes()).anyMatch(line -> line.contains("/{name=items/*}"));
        awaitCalls(CALLS_BETWEEN);
      }
      assertThat(gateway.routes())
          .contains("GET    /" + CHANGES + "/{name=items/*} → shop.Shop.GetItem");
      assertThat(failures).isEmpty();
    } finally {
      store.server.shutdownNow();
    }
  }

  /** Only calls that started before the gateway detected the crash may fail. */
  @Test
  void killed_server_fails_only_its_calls() throws Exception {
    Store survivor = new Store();
    int port = Shop.late().port();
    register(survivor.server.getPort());
    register(port);
    try (StoreProcess killed = new StoreProcess(port);
        Gateway gateway = Gateway.start(write(0, survivor))) {
      startLoad(gateway);
      BlockingQueue<Integer> held = new LinkedBlockingQueue<>();
      await()
          .until(() -> {
            var unused =
                client
                    .sendAsync(request(gateway, "held"), BodyHandlers.ofString())
                    .thenAccept(response -> held.add(response.statusCode()));
            awaitCalls(CALLS_BETWEEN);
            return killed.requested.contains("items/held");
          });
      killed.kill();
      assertThat(held.take()).isNotEqualTo(200);
      int last = requested.get();
      awaitCalls(20 * CALLS_BETWEEN);
      assertThat(failures).allMatch(call -> call <= last);

      try (StoreProcess restarted = new StoreProcess(port)) {
        await().until(() -> restarted.requested.contains("items/tea"));
        awaitCalls(20 * CALLS_BETWEEN);
        assertThat(failures).allMatch(call -> call <= last);
      }
      survivor.server.shutdownNow(); // Otherwise the gateway would wait for the held calls.
    }
  }
}
