package io.quorate.benchmarks.jmh;

import static java.util.Objects.requireNonNull;

import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.quorate.etcd.EtcdFake;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import io.quorate.registry.ServiceSnapshot;
import io.quorate.registry.grpc.RegistryNameResolverProvider;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** The work of a client whose service has many instances, each on its own host. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@State(Scope.Benchmark)
// Memory that is touched for the first time would cost more than the work.
@Fork(value = 1, jvmArgs = "-Xmn128m")
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
public class LargeServiceBenchmark {
  /** The number of instances. */
  @Param({"500", "5000"})
  public int instances = 500;

  private final EtcdFake etcd = EtcdFake.start();
  private final Registry registry =
      Registry.connect(
          EtcdAddress.of(etcd.channel()), RegistryConfig.defaults().timeout(Duration.ofMinutes(1)));
  private @Nullable ServiceSnapshot snapshot;
  private @Nullable NameResolver resolver;
  private volatile NameResolver.@Nullable ResolutionResult resolved;

  @Setup
  public void register() {
    for (int i = 0; i < instances; i++) {
      String host = "10.0." + i / 250 + "." + (i % 250 + 1);
      var _ = registry.register(Instance.of("orders", host).port("grpc", 8443).zone("z" + i % 3));
    }
    snapshot = registry.view("orders").when(now -> now.serving().size() == instances).join();
    resolver =
        requireNonNull(
            new RegistryNameResolverProvider()
                .newNameResolver(URI.create("registry:///orders"), arguments()));
    resolver.start(
        new NameResolver.Listener2() {
          @Override
          public void onResult(NameResolver.ResolutionResult result) {
            resolved = result;
          }

          @Override
          public void onError(Status error) {
            throw error.asRuntimeException();
          }
        });
  }

  private NameResolver.Args arguments() {
    return NameResolver.Args.newBuilder()
        .setArg(RegistryNameResolverProvider.REGISTRY, registry)
        .setDefaultPort(443)
        .setProxyDetector(_ -> null)
        .setOffloadExecutor(Runnable::run)
        .setSynchronizationContext(
            new SynchronizationContext(Thread.currentThread().getThreadGroup()))
        .setServiceConfigParser(
            new NameResolver.ServiceConfigParser() {
              @Override
              public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> config) {
                return NameResolver.ConfigOrError.fromConfig(config);
              }
            })
        .build();
  }

  @TearDown
  public void close() {
    requireNonNull(resolver).shutdown();
    registry.close();
    etcd.close();
  }

  /** An HTTP client does this for each request. */
  @Benchmark
  public Optional<Instance> choose() {
    return requireNonNull(snapshot)
        .choose(each -> each.zone().equals("z1"), ThreadLocalRandom.current());
  }

  /** A gRPC channel does this after each change of the service. */
  @Benchmark
  public NameResolver.@Nullable ResolutionResult resolve() {
    requireNonNull(resolver).refresh();
    return resolved;
  }
}
