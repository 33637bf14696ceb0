package io.quorate.registry;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.quorate.etcd.EtcdFake;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** Runs everything on the thread of the test, with an etcd that behaves as current releases do. */
final class VirtualWorld extends World {
  private static final Duration STEP = Duration.ofMillis(10);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  final SimWorld time;
  private EtcdFake etcd = EtcdFake.start();
  private final List<Faults> all = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private ManagedChannel present = connect();

  /** To the etcd that is there now. */
  private final Channel member =
      new Channel() {
        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
          return present.newCall(method, options);
        }

        @Override
        public String authority() {
          return "etcd";
        }
      };

  /** Runs the code of users. */
  Executor users = Runnable::run;

  /** Whether time passes for etcd too. */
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
        new Registry.Surroundings(
            time.timers(),
            time.ticker(),
            () -> wallClock(time.now()),
            users,
            () -> time.random().nextLong() >>> 1),
        () -> {});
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
  void pass(Duration by) {
    for (long left = by.toNanos(); left > 0; left -= STEP.toNanos()) {
      time.advance(STEP);
      if (isEtcdAwake) {
        etcd.advance(STEP);
      }
    }
  }

  @Override
  void await(Runnable assertion) {
    long end = nanos() + PATIENCE.toNanos();
    while (true) {
      try {
        assertion.run();
        return;
      } catch (AssertionError notYet) {
        if (nanos() >= end) {
          throw notYet;
        }
        pass(STEP);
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
