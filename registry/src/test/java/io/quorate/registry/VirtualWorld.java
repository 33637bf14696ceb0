package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.quorate.etcd.EtcdFake;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** Runs scenarios deterministically on the test's thread, with a fake etcd and virtual time. */
final class VirtualWorld extends World {
  private static final Duration STEP = Duration.ofMillis(10);
  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(1);

  final SimWorld time;
  private EtcdFake etcd = EtcdFake.start();
  private final List<Faults> all = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<String> callsOutsideRootContext = new ArrayList<>();
  private ManagedChannel present = connect();

  /** A channel that delegates to the current etcd, which {@link #wipe} replaces. */
  final Channel member =
      new Channel() {
        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
          if (!Context.current().equals(Context.ROOT)) {
            callsOutsideRootContext.add(method.getFullMethodName());
          }
          return present.newCall(method, options);
        }

        @Override
        public String authority() {
          return "etcd";
        }
      };

  /** Runs the application's callbacks. */
  Executor callbacks = Runnable::run;

  /** Whether etcd's clock advances with virtual time. */
  private boolean isEtcdAwake = true;

  private boolean isDown;

  VirtualWorld() {
    this(1);
  }

  VirtualWorld(long seed) {
    time = new SimWorld(seed);
  }

  @Override
  RegistryConfig config() {
    return RegistryConfig.defaults();
  }

  @Override
  Registry registry(Faults faults, RegistryConfig config) {
    all.add(faults);
    if (isDown) {
      faults.kill();
    }
    return new Registry(
        config,
        List.of(),
        List.of(ClientInterceptors.intercept(member, new CurrentEtcd(), faults)),
        null,
        new Registry.Environment(
            time.timers(),
            time.ticker(),
            () -> wallClock(time.now()),
            callbacks,
            () -> time.random().nextLong() >>> 1),
        () -> {});
  }

  /**
   * Runs code as a gRPC handler would, in a context that is cancelled afterwards. Fails if any call
   * to etcd has inherited a context.
   */
  void inRequest(Runnable handler) {
    try (Context.CancellableContext request = Context.ROOT.withCancellation()) {
      request.run(handler);
    }
    assertThat(callsOutsideRootContext).as("calls to etcd in a caller's context").isEmpty();
  }

  private ManagedChannel connect() {
    ManagedChannel channel = InProcessChannelBuilder.forName(etcd.name()).directExecutor().build();
    channels.add(channel);
    return channel;
  }

  @Override
  long nanos() {
    return time.nanos();
  }

  @Override
  void advance(Duration by) {
    for (long left = by.toNanos(); left > 0; left -= STEP.toNanos()) {
      time.advance(STEP);
      if (isEtcdAwake) {
        etcd.advance(STEP);
      }
    }
  }

  @Override
  void await(Runnable assertion) {
    long end = nanos() + AWAIT_TIMEOUT.toNanos();
    while (true) {
      try {
        assertion.run();
        return;
      } catch (AssertionError notYet) {
        if (nanos() >= end) {
          throw notYet;
        }
        advance(STEP);
      }
    }
  }

  @Override
  void kill() {
    isDown = true;
    isEtcdAwake = false;
    all.forEach(Faults::kill);
  }

  @Override
  void restart() {
    isDown = false;
    isEtcdAwake = true;
    all.forEach(Faults::heal);
  }

  @Override
  void suspend() {
    isEtcdAwake = false;
    all.forEach(Faults::suspend);
  }

  @Override
  void resume() {
    restart();
  }

  @Override
  void wipe() {
    all.forEach(Faults::kill);
    EtcdFake old = etcd;
    etcd = EtcdFake.start();
    present = connect();
    old.close();
    all.forEach(Faults::heal);
  }

  @Override
  Channel channel() {
    return etcd.channel();
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    etcd.close();
  }
}
