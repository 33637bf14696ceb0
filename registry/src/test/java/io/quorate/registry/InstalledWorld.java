package io.quorate.registry;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.quorate.core.time.Ticker;
import io.quorate.core.time.Timers;
import io.quorate.testsupport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs scenarios against the installed etcd in real time, with a fault-injecting proxy per
 * registry.
 */
final class InstalledWorld extends World {
  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(1);

  private final InstalledEtcd etcd;
  private final List<Proxy> proxies = new ArrayList<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  InstalledWorld(Path directory) throws IOException {
    etcd = new InstalledEtcd(directory);
    awaitConnection();
  }

  private void awaitConnection() {
    try {
      etcd.awaitConnection();
    } catch (InterruptedException late) {
      throw new IllegalStateException(late);
    }
  }

  /** The timeouts tolerate a machine that stalls for several seconds. */
  @Override
  RegistryConfig config() {
    return RegistryConfig.defaults()
        .ttl(Duration.ofSeconds(12))
        .timeout(Duration.ofSeconds(5))
        .watchTimeout(Duration.ofSeconds(5))
        .reregisterJitter(Duration.ofSeconds(1))
        .selfPreservation(Duration.ofSeconds(5))
        .checkEvery(Duration.ofSeconds(5));
  }

  @Override
  Registry registry(Faults faults, RegistryConfig config) {
    Proxy proxy = new Proxy(etcd.channel(), faults);
    proxies.add(proxy);
    Timers timers = Timers.system("registry");
    return new Registry(
        config,
        List.of(),
        List.of(proxy.channel()),
        null,
        new Registry.Environment(
            timers,
            Ticker.system(),
            () -> wallClock(Instant.now()),
            threads,
            () -> ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)),
        timers::close);
  }

  @Override
  long nanos() {
    return System.nanoTime();
  }

  /** Waits in real time, because the clock of a real etcd cannot be advanced. */
  @Override
  void advance(Duration by) {
    long end = nanos() + by.toNanos();
    for (long left = by.toNanos(); left > 0; left = end - nanos()) {
      LockSupport.parkNanos(left);
    }
  }

  @Override
  void await(Runnable assertion) {
    Await.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .untilAsserted(assertion::run);
  }

  @Override
  void kill() {
    etcd.kill();
  }

  @Override
  void restart() {
    try {
      etcd.restart();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    awaitConnection();
  }

  @Override
  void suspend() {
    etcd.signal("STOP");
  }

  @Override
  void resume() {
    etcd.signal("CONT");
  }

  @Override
  void wipe() {
    kill();
    etcd.deleteData();
    restart();
  }

  @Override
  Channel channel() {
    return etcd.channel();
  }

  @Override
  public void close() {
    proxies.forEach(Proxy::close);
    etcd.close();
    threads.shutdown();
  }
}
