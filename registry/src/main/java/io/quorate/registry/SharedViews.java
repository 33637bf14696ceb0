package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.registry.internal.EventLoop;
import io.quorate.registry.internal.KeyMirror;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The services that this process follows, each once for all its views. For any threads. */
final class SharedViews {
  /**
   * How long a service is followed after its last view was closed: a gRPC channel that was idle
   * opens a new one, perhaps while etcd is away.
   */
  private static final Duration LINGER = Duration.ofMinutes(1);

  private final EventLoop loop;
  private final RegistryConfig config;
  private final Registry.Surroundings runtime;
  private final RegistryMetrics metrics;
  private final Map<String, SharedView> all = new ConcurrentHashMap<>();

  SharedViews(
      EventLoop loop,
      RegistryConfig config,
      Registry.Surroundings runtime,
      RegistryMetrics metrics) {
    this.loop = loop;
    this.config = config;
    this.runtime = runtime;
    this.metrics = metrics;
  }

  /**
   * One more view of a service.
   *
   * @param prefix of its keys
   * @param mirrors makes a copy of them
   */
  ServiceView open(
      String service, ByteString prefix, Function<KeyMirror.Listener, KeyMirror> mirrors) {
    SharedView shared =
        all.compute(
            service,
            (name, present) -> {
              SharedView used = present == null ? follow(name, prefix, mirrors) : present;
              used.users++;
              return used;
            });
    loop.execute(shared::begin);
    return new ServiceView(shared, runtime.clock(), () -> release(service));
  }

  private SharedView follow(
      String service, ByteString prefix, Function<KeyMirror.Listener, KeyMirror> mirrors) {
    Path directory = config.directory();
    return new SharedView(
        loop,
        runtime.clock(),
        runtime.executor(),
        service,
        prefix,
        config.hold(),
        mirrors,
        directory == null ? null : directory.resolve(service + ".json"),
        metrics);
  }

  /** Ends all; views keep what they have. On the loop. */
  void close() {
    all.values().forEach(SharedView::close);
  }

  private void release(String service) {
    all.computeIfPresent(
        service,
        (name, present) -> {
          present.users--;
          if (present.users == 0) {
            loop.after(LINGER, () -> closeUnused(name));
          }
          return present;
        });
  }

  private void closeUnused(String service) {
    all.computeIfPresent(
        service,
        (name, present) -> {
          if (present.users > 0) {
            return present;
          }
          present.close();
          return null;
        });
  }
}
