package io.quorate.etcd;

import io.grpc.ManagedChannel;
import io.grpc.SynchronizationContext;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.quorate.core.internal.Minimum;
import io.quorate.core.internal.Require;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.internal.HeapShare;
import io.quorate.etcd.internal.ServerOptions;
import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.etcd.internal.machine.Quota;
import io.quorate.etcd.internal.server.EtcdServer;
import io.quorate.etcd.internal.server.LocalGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory etcd node for unit tests, which uses no files or sockets and whose clock the test
 * controls. Keys, leases and watches behave as in {@link EtcdNode}. There is no Raft log, so there
 * are no replication or disk failures.
 *
 * <pre>{@code
 * try (EtcdFake etcd = EtcdFake.start()) {
 *   KVGrpc.newBlockingStub(etcd.channel()).put(request);
 *   etcd.advance(Duration.ofSeconds(10)); // Leases with a TTL of 10 s expire now.
 * }
 * }</pre>
 *
 * <p><b>Threads.</b> All methods may be called from any thread.
 */
public final class EtcdFake implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(EtcdFake.class);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  /** Stands in for the state machine's thread: runs tasks serially on the calling threads. */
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

  /** Starts a node with an empty key space. */
  public static EtcdFake start() {
    Minimum.require(EtcdFake.class, Minimum.GRPC_DISCOVERY, Minimum.PROTOBUF);
    return new EtcdFake();
  }

  private long nanos() {
    return nanos;
  }

  /**
   * Returns an in-process channel to this node, for creating gRPC stubs. The channel is shut down
   * by {@link #close}.
   */
  public ManagedChannel channel() {
    return channel;
  }

  /**
   * Returns the server name to pass to gRPC's {@code InProcessChannelBuilder} to create further
   * channels. On a channel built with {@code directExecutor()}, everything runs on the test's
   * thread in a deterministic order, and a call returns only after all watchers have been notified.
   * Their listeners must then not make blocking calls.
   */
  public String name() {
    return name;
  }

  /**
   * Advances the node's clock. Returns once all leases that expire by then have been revoked and
   * the resulting watch events have been emitted.
   *
   * @throws IllegalArgumentException if {@code time} is negative
   */
  public void advance(Duration time) {
    Require.notNegative("time", time);
    CompletableFuture<Void> passed =
        CompletableFuture.runAsync(() -> nanos += time.toNanos(), thread);
    while (!passed.thenCompose(done -> group.read(this::revokeExpiredLeases)).join()) {
      passed = CompletableFuture.completedFuture(null);
    }
  }

  /** Queues the revocation of a batch of expired leases; returns true if there were none. */
  private boolean revokeExpiredLeases() {
    boolean isDone = !machine.hasEndedLeases();
    machine.tick();
    return isDone;
  }

  /** Terminates all calls and stops the node. Idempotent. */
  @Override
  public void close() {
    channel.shutdownNow();
    server.close();
    heap.stopped(1);
  }
}
