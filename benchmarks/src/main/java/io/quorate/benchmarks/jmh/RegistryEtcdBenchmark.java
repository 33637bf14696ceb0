package io.quorate.benchmarks.jmh;

import static java.util.Objects.requireNonNull;

import io.quorate.etcd.EtcdNode;
import io.quorate.harness.WorkDirectory;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.HeldLock;
import io.quorate.registry.Instance;
import io.quorate.registry.Registration;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import io.quorate.registry.ServiceSnapshot;
import io.quorate.registry.ServiceView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Registrations and locks on Quorate's embedded etcd: a single node on loopback that fsyncs its
 * writes. The server runs in this JVM, so its CPU time and allocation are included in the results.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 25, time = 1)
@Measurement(iterations = 5, time = 1)
public class RegistryEtcdBenchmark {
  private static final long TIMEOUT_SECONDS = 30;

  /** The server and two clients, which all threads share. */
  @State(Scope.Benchmark)
  public static class Etcd {
    private final Path directory = JmhRuns.work().resolve("etcd");
    private @Nullable EtcdNode node;
    private @Nullable Registry provider;
    private @Nullable Registry consumer;

    @Setup
    public void start() throws IOException {
      node = EtcdNode.start(WorkDirectory.emptied(directory));
      EtcdAddress address = EtcdAddress.of(node.endpoint());
      provider = Registry.connect(address);
      // Self-preservation could keep a service's only instance in the view after it has left.
      consumer =
          Registry.connect(address, RegistryConfig.defaults().selfPreservation(Duration.ZERO));
    }

    @TearDown
    public void close() throws IOException {
      requireNonNull(consumer).close();
      requireNonNull(provider).close();
      requireNonNull(node).close();
      WorkDirectory.delete(directory);
    }
  }

  /** A service for each thread, and the consumer's view of it. */
  @State(Scope.Thread)
  public static class Service {
    private final String name = "service-" + UUID.randomUUID();
    private final Instance instance = Instance.of(name, "127.0.0.1").port("grpc", 8443);
    private @Nullable ServiceView view;
    private @Nullable Registration registration;

    ServiceSnapshot register(Etcd etcd) throws Exception {
      if (view == null) {
        view = requireNonNull(etcd.consumer).view(name);
      }
      registration = requireNonNull(etcd.provider).register(instance);
      return await(view.when(snapshot -> !snapshot.instances().isEmpty()));
    }

    @TearDown(Level.Invocation)
    public void deregister() throws Exception {
      requireNonNull(registration).close();
      await(requireNonNull(view).when(snapshot -> snapshot.instances().isEmpty()));
    }
  }

  /** A lock for each thread, so that threads do not contend. */
  @State(Scope.Thread)
  public static class LockName {
    private final String value = "lock-" + UUID.randomUUID();
  }

  /**
   * Registers an instance, and waits until another client sees it. The deregistration that follows
   * is not timed, but the profilers include its CPU time and allocation.
   */
  @Benchmark
  public ServiceSnapshot register(Etcd etcd, Service service) throws Exception {
    return service.register(etcd);
  }

  /** Acquires and releases a lock. The release is asynchronous, and the next call waits for it. */
  @Benchmark
  public long lock(Etcd etcd, LockName name) throws Exception {
    try (HeldLock lock = await(requireNonNull(etcd.provider).lock(name.value))) {
      return lock.token();
    }
  }

  private static <T> T await(CompletableFuture<T> result) throws Exception {
    return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
