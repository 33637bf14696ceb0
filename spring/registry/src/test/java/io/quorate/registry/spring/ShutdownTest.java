package io.quorate.registry.spring;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.registry.Instance;
import io.quorate.registry.ServiceSnapshot;
import io.quorate.registry.ServiceView;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;

@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ShutdownTest {
  private final Applications applications = new Applications();
  private final ServiceView orders = applications.others.view("orders");

  /** Not the common pool: HTTP clients need it, and it may have one thread. */
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  @AfterEach
  void close() {
    applications.close();
    threads.shutdownNow();
  }

  @Tag("integration")
  @Test
  void no_call_fails_while_an_instance_shuts_down() {
    ConfigurableApplicationContext first = applications.server();
    ConfigurableApplicationContext second = applications.server("quorate.registry.drain=0s");
    orders.when(now -> now.serving().size() == 2).join();
    ConfigurableApplicationContext client = applications.client();
    Set<Integer> respondingPorts = new HashSet<>();
    await()
        .until(() -> respondingPorts.add(Applications.call(client)) && respondingPorts.size() == 2);

    AtomicBoolean isStopped = new AtomicBoolean();
    CompletableFuture<Long> calls =
        CompletableFuture.supplyAsync(
            () -> {
              long count = 0;
              while (!isStopped.get()) {
                Applications.call(client);
                count++;
              }
              return count;
            },
            threads);
    CompletableFuture<Void> end = CompletableFuture.runAsync(first::close, threads);
    orders.when(now -> now.serving().size() == 1).join();
    RestClient late = RestClient.create("http://127.0.0.1:" + Applications.port(first));
    for (int i = 0; i < 100; i++) {
      late.get().retrieve().toBodilessEntity();
    }
    end.join();
    isStopped.set(true);
    assertThat(calls.join()).isPositive();
    assertThat(Applications.call(client)).isEqualTo(Applications.port(second));
  }

  /** A lifecycle bean that runs a callback when its phase is stopped. */
  private record LifecycleProbe(int phase, AtomicBoolean running, Runnable stopped)
      implements SmartLifecycle {
    @Override
    public int getPhase() {
      return phase;
    }

    @Override
    public void start() {
      running.set(true);
    }

    @Override
    public void stop() {
      running.set(false);
      stopped.run();
    }

    @Override
    public boolean isRunning() {
      return running.get();
    }
  }

  @Test
  @Tag("integration")
  void clients_are_drained_before_any_bean_stops_and_deregistration_comes_last()
      throws IOException {
    List<String> seen = new CopyOnWriteArrayList<>();
    List<Long> stoppedNanos = new CopyOnWriteArrayList<>();
    int port = Applications.freePort();
    Runnable recordState =
        () -> {
          stoppedNanos.add(System.nanoTime());
          String serverState;
          try {
            RestClient.create("http://127.0.0.1:" + port).get().retrieve().toBodilessEntity();
            serverState = "answers";
          } catch (ResourceAccessException refused) {
            serverState = "is gone";
          }
          // Read from etcd itself: a view may be behind.
          boolean isRegistered = applications.others.services().join().contains("orders");
          ServiceSnapshot drained = orders.when(now -> now.serving().isEmpty()).join();
          Instance.Status status = drained.instances().getFirst().status();
          seen.add("%s, registered: %s, %s".formatted(serverState, isRegistered, status));
        };
    int afterServer = WebServerApplicationContext.START_STOP_LIFECYCLE_PHASE - 1;
    SpringApplicationBuilder application =
        new SpringApplicationBuilder(Applications.Server.class)
            .initializers(context -> {
              var beans = context.getBeanFactory();
              beans.registerSingleton(
                  "first",
                  new LifecycleProbe(
                      SmartLifecycle.DEFAULT_PHASE, new AtomicBoolean(), recordState));
              beans.registerSingleton(
                  "last", new LifecycleProbe(afterServer, new AtomicBoolean(), recordState));
            });
    ConfigurableApplicationContext context = applications.start(application, "server.port=" + port);
    orders.when(now -> now.serving().size() == 1).join();
    await().until(context.getBean(ServerRegistration.class)::state, "published"::equals);
    long closedNanos = System.nanoTime();
    context.close();

    assertThat(Duration.ofNanos(stoppedNanos.getFirst() - closedNanos))
        .as("time for the clients to leave")
        .isGreaterThanOrEqualTo(Duration.ofSeconds(2));
    assertThat(seen)
        .containsExactly(
            "answers, registered: true, DRAINING", "is gone, registered: true, DRAINING");
    assertThat(applications.others.services().join()).isEmpty();
  }

  @Test
  void continuing_requests_delay_the_shutdown_only_until_the_drain_timeout() {
    AtomicLong seconds = new AtomicLong();
    ClientDrain drain =
        new ClientDrain(() -> seconds.get() * 1_000_000_000, Duration.ofSeconds(15));
    assertThat(drain.left(0)).isEqualTo(Duration.ofSeconds(2));
    while (seconds.get() < 14) {
      seconds.incrementAndGet();
      drain.called();
    }
    assertThat(drain.left(0)).isEqualTo(Duration.ofSeconds(1));
    seconds.incrementAndGet();
    assertThat(drain.left(0)).isZero();
  }
}
