package io.quorate.gateway.internal.config;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three services of one target, and one of another. Their calls end only when the test says so. */
@Timeout(300)
class ReflectionLookupsTest {
  private final Target first = new Target();
  private final Target second = new Target();
  private final ReflectionLookups lookups = new ReflectionLookups(new DescriptorCache());
  private List<ServiceRoute> routes;

  private static final class Target extends Channel {
    final BlockingQueue<SilentCall<?, ?>> started = new LinkedBlockingQueue<>();
    final AtomicInteger open = new AtomicInteger();
    final AtomicInteger openMax = new AtomicInteger();

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      return new SilentCall<>(this, options.getExecutor());
    }

    @Override
    public String authority() {
      return "target";
    }
  }

  private static final class SilentCall<Q, R> extends ClientCall<Q, R> {
    private final Target target;
    private final Executor callbacks;
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private Listener<R> listener;

    SilentCall(Target target, Executor callbacks) {
      this.target = target;
      this.callbacks = callbacks;
    }

    void end(Status status) {
      if (!hasEnded.getAndSet(true)) {
        target.open.decrementAndGet();
        callbacks.execute(() -> listener.onClose(status, new Metadata()));
      }
    }

    @Override
    public void start(Listener<R> responses, Metadata headers) {
      listener = responses;
      target.openMax.accumulateAndGet(target.open.incrementAndGet(), Math::max);
      target.started.add(this);
    }

    @Override
    public void cancel(String message, Throwable cause) {
      end(Status.CANCELLED);
    }

    @Override
    public void request(int messages) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Q message) {}
  }

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    String text =
        """
        services:
          - {name: shop.A, to: 'dns:///first'}
          - {name: shop.B, to: 'dns:///first'}
          - {name: shop.C, to: 'dns:///first'}
          - {name: shop.D, to: 'dns:///second'}
        """;
    routes = GatewayFile.read(Files.writeString(directory.resolve("routes.yaml"), text)).services();
    routes.forEach(route -> lookups.start(route, route.name().equals("shop.D") ? second : first));
  }

  @AfterEach
  void stop() {
    lookups.close();
  }

  @Test
  void a_silent_target_does_not_delay_another_one() throws Exception {
    second.started.take().end(Status.UNAVAILABLE);

    assertThatThrownBy(() -> lookups.filesOf(routes.getLast()))
        .isInstanceOf(StatusException.class)
        .hasMessage("UNAVAILABLE");
  }

  @Test
  void a_head_start_delays_the_next_target_but_not_the_caller() throws Exception {
    Target earlier = new Target();
    Target later = new Target();
    try (ReflectionLookups paced =
        new ReflectionLookups(new DescriptorCache(), Duration.ofDays(1))) {
      paced.start(routes.getFirst(), earlier);
      paced.start(routes.getLast(), later);
      SilentCall<?, ?> running = earlier.started.take();
      await().during(Duration.ofMillis(300)).until(later.started::isEmpty);

      running.end(Status.UNAVAILABLE);

      await().untilAsserted(() -> assertThat(later.open).hasValue(1));
    }
  }

  @Test
  void a_target_gets_one_lookup_at_a_time() throws Exception {
    for (int i = 0; i < 3; i++) {
      first.started.take().end(Status.UNAVAILABLE);
    }

    assertThat(first.openMax).hasValue(1);
  }

  @Test
  void after_a_timeout_the_other_lookups_of_that_target_start_together() throws Exception {
    first.started.take().end(Status.DEADLINE_EXCEEDED);

    await().untilAsserted(() -> assertThat(first.open).hasValue(2));
  }

  @Test
  void closing_ends_the_lookups_that_are_still_running() throws Exception {
    first.started.take();
    second.started.take();

    lookups.close();

    assertThat(first.open).hasValue(0);
    assertThat(second.open).hasValue(0);
  }
}
