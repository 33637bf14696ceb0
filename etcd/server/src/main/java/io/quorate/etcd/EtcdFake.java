package io.quorate.etcd;

import io.grpc.ManagedChannel;
import io.grpc.SynchronizationContext;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.quorate.core.internal.Minimum;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.internal.HeapShare;
import io.quorate.etcd.internal.ServerOptions;
import io.quorate.etcd.machine.EtcdMachine;
import io.quorate.etcd.machine.Quota;
import io.quorate.etcd.server.EtcdServer;
import io.quorate.etcd.server.LocalGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node for unit tests: without files and sockets, in time that the test gives. Keys, leases and
 * watchers are those of {@link EtcdNode}; there is no log, so nothing can fail.
 *
 * <pre>{@code
 * try (EtcdFake etcd = EtcdFake.start()) {
 *   KVGrpc.newBlockingStub(etcd.channel()).put(request);
 *   etcd.advance(Duration.ofSeconds(10)); // Leases of 10 s end now.
 * }
 * }</pre>
 *
 * <p><b>Threads.</b> All methods may be called by any thread.
 */
public final class EtcdFake implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(EtcdFake.class);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  /** One task at a time, on the threads that make the calls. */
  private final Executor thread =
      new SynchronizationContext((caller, failure) -> log.error("etcd.fake.failed", failure));

  private final EtcdMachine machine = new EtcdMachine(this::nanos, ELECTION_TIMEOUT.toNanos());
  private final LocalGroup group = new LocalGroup(machine, thread);
  private final String name = InProcessServerBuilder.generateName();
  private final HeapShare heap = new HeapShare(1);
  private final EtcdServer server;
  private final ManagedChannel channel;

  /** Used by the state machine's thread only. */
  private long nanos;

  private EtcdFake() {
    List<Member> members = List.of(Member.newBuilder().setID(1).setName("fake").build());
    server =
        EtcdServer.of(
            InProcessServerBuilder.forName(name),
            new EtcdServer.Identity(1, 1, members, ELECTION_TIMEOUT, Quota.defaultBytes()),
            machine,
            group,
            Runnable::run,
            ServerOptions.sharingHeap(heap));
    try {
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    heap.started(1, machine.keys());
    channel = InProcessChannelBuilder.forName(name).build();
  }

  /** Starts a node without keys. */
  public static EtcdFake start() {
    Minimum.require(EtcdFake.class, Minimum.GRPC_DISCOVERY, Minimum.PROTOBUF);
    return new EtcdFake();
  }

  private long nanos() {
    return nanos;
  }

  /** For the stubs of the calls. */
  public ManagedChannel channel() {
    return channel;
  }

  /**
   * The name of the node for gRPC's {@code InProcessChannelBuilder}, to make other channels. With
   * {@code directExecutor()} everything happens on the thread of the test, in the same order each
   * time: a call returns after all watchers were told. Their listeners must not make blocking
   * calls.
   */
  public String name() {
    return name;
  }

  /** Lets time pass. Returns after all that has ended by then is gone, with its events. */
  public void advance(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("time: %s (expected: >= 0)".formatted(time));
    }
    CompletableFuture<Void> passed =
        CompletableFuture.runAsync(() -> nanos += time.toNanos(), thread);
    while (!passed.thenCompose(done -> group.read(this::endLeases)).join()) {
      passed = CompletableFuture.completedFuture(null);
    }
  }

  /** Returns whether none is left; those that are will be revoked by the tasks after this one. */
  private boolean endLeases() {
    boolean isDone = !machine.hasEndedLeases();
    machine.tick();
    return isDone;
  }

  /** Ends all calls. Idempotent. */
  @Override
  public void close() {
    channel.shutdownNow();
    server.close();
    heap.stopped(1);
  }
}
