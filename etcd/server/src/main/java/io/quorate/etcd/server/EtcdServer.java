package io.quorate.etcd.server;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.quorate.core.internal.Internal;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.internal.HttpReply;
import io.quorate.etcd.internal.ServerOptions;
import io.quorate.etcd.machine.Command;
import io.quorate.etcd.machine.EtcdMachine;
import io.quorate.raft.core.RoleChange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Answers clients, with a member's machine and group.
 *
 * @hidden
 */
@Internal
public final class EtcdServer implements AutoCloseable {
  /** What etcd adds to the largest command, for the parts of a request around it. */
  private static final int OVERHEAD_BYTES = 512 << 10;

  static final int CLOSE_SECONDS = 5;

  /** After how many election timeouts without a leader streams end that want one. */
  private static final int ROUNDS_WITHOUT_LEADER = 3;

  /**
   * What a member is.
   *
   * @param cluster the id of its cluster
   * @param id of the member
   * @param members all of them, with names and the addresses for each other
   * @param electionTimeout of the group
   * @param quotaBytes how large the state may be
   */
  public record Identity(
      long cluster, long id, List<Member> members, Duration electionTimeout, long quotaBytes) {
    /** As in etcd one and a half election timeouts, in whole seconds. */
    long ttlSecondsMin() {
      return electionTimeout.multipliedBy(3).dividedBy(2).plusMillis(999).toSeconds();
    }
  }

  private final ServerGroup group;
  private final MemberTable members;
  private final WatchService watches;
  private final ClusterService cluster;

  /** For what may take long: all else is done at once by the threads that read from the sockets. */
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private final Gate gate = new Gate(Runnable::run);
  private final RecoveryHold recovery;
  private final Server server;
  private final StatusPages pages;
  private final JsonGateway gateway;

  /** Null for a server without sockets. */
  private final @Nullable ClientPort port;

  private final long patienceNanos;

  /** Since when there is no leader, and whether there is none. */
  private long lostNanos;

  private boolean isLost;
  private boolean isPublishing;

  private EtcdServer(
      ServerBuilder<?> builder,
      Identity identity,
      EtcdMachine machine,
      ServerGroup group,
      Executor readers,
      ServerOptions options) {
    this.group = group;
    patienceNanos = identity.electionTimeout.multipliedBy(ROUNDS_WITHOUT_LEADER).toNanos();
    members = new MemberTable(machine, identity.members, identity.id, identity.cluster);
    Calls calls = new Calls(members::cluster, identity.id, () -> group.role().term());
    SpaceGuard quota =
        new SpaceGuard(machine, group, identity.id, identity.quotaBytes, options.heap());
    LockQueue turns = new LockQueue(machine, group, quota);
    cluster = new ClusterService(members, group, calls, threads);
    watches = new WatchService(machine, group, calls);
    List<BindableService> services =
        List.of(
            new KvService(machine, group, calls, quota, readers, options),
            new LeaseService(machine, group, calls, quota, identity.ttlSecondsMin()),
            watches,
            new LockService(turns, calls),
            new ElectionService(machine, group, turns, calls),
            cluster,
            new MaintenanceService(machine, group, calls, members::contains, threads),
            new AuthService());
    recovery = new RecoveryHold(group, EtcdMember.callTimeout(identity.electionTimeout));
    int messageBytesMax = options.requestBytesMax() + OVERHEAD_BYTES;
    server = build(builder.maxInboundMessageSize(messageBytesMax), services);
    pages = new StatusPages(machine, group, recovery, identity.quotaBytes);
    gateway = new JsonGateway(inProcess -> build(inProcess, services));
    port = builder instanceof ClientPort sockets ? sockets : null;
    if (port != null) {
      Executor requests = task -> gate.execute(() -> Thread.startVirtualThread(task));
      // Base64 and field names make JSON larger than the message.
      port.serveHttp(() -> HttpConnection.handlers(pages, gateway, requests, 2 * messageBytesMax));
    }
    group.execute(
        () -> {
          machine.watches().progressInterval(options.progressInterval());
          machine.whenRecovered(
              () -> {
                members.refresh();
                recovery.open();
              });
        });
  }

  private Server build(ServerBuilder<?> builder, List<BindableService> services) {
    services.forEach(builder::addService);
    // The interceptor that is added last runs first.
    return builder
        .executor(gate)
        .intercept(new LeaderRequirement(group))
        .intercept(recovery)
        .build();
  }

  /**
   * Serves a member, but does not {@link #start} yet.
   *
   * @param builder of the transport
   * @param readers looks up ranges, which may take long
   */
  public static EtcdServer of(
      ServerBuilder<?> builder,
      Identity identity,
      EtcdMachine machine,
      ServerGroup group,
      Executor readers) {
    return of(builder, identity, machine, group, readers, ServerOptions.defaults());
  }

  /** The same with other limits. */
  public static EtcdServer of(
      ServerBuilder<?> builder,
      Identity identity,
      EtcdMachine machine,
      ServerGroup group,
      Executor readers,
      ServerOptions options) {
    return new EtcdServer(builder, identity, machine, group, readers, options);
  }

  /**
   * Returns the sockets for clients, which serve gRPC and HTTP/1.1.
   *
   * @param tls null for none
   */
  public static ServerBuilder<?> sockets(List<InetSocketAddress> all, @Nullable SslContext tls) {
    return new ClientPort(all, tls);
  }

  /** Begins to answer. */
  public void start() throws IOException {
    try {
      server.start();
    } catch (IOException e) {
      threads.close();
      throw e;
    }
  }

  /** Tells the other members where clients reach this one. */
  public void advertise(List<String> clientUrls) {
    members.listensOn(clientUrls);
  }

  /**
   * Lets clients change the members.
   *
   * @param isFounder whether it was started with the first members, from which the id of the
   *     cluster follows
   */
  public void allow(MemberChanges changes, boolean isFounder) {
    cluster.allow(changes);
    if (!isFounder) {
      members.learnCluster();
      group.execute(members::refresh);
    }
  }

  /** The port that it listens on. */
  public int port() {
    return server.getPort();
  }

  /**
   * Renders {@code /health}, {@code /version} or {@code /metrics}; blocks for a few seconds at
   * most.
   *
   * @param target the path and the query of an HTTP request
   */
  public HttpReply page(String method, String target) {
    return pages.get(method, target);
  }

  void roleChanged(RoleChange role) {
    pages.roleChanged(role);
  }

  /** Time has passed; on the state machine's thread. */
  public void tick(long nanos) {
    members.refresh();
    boolean hasLeader = group.role().leader() != 0;
    if (hasLeader || !isLost) {
      lostNanos = nanos;
    }
    isLost = !hasLeader;
    if (isLost && nanos - lostNanos >= patienceNanos) {
      watches.leaderIsLost();
    }
    if (hasLeader && recovery.isOpen() && !isPublishing && !members.isPublished()) {
      isPublishing = true;
      var unused =
          group
              .propose(Command.of(members.here()))
              .whenComplete((done, failed) -> group.execute(() -> isPublishing = false));
    }
  }

  /** Holds all calls up until {@link #resume}, as if the process were stopped. */
  public void pause() {
    gate.close();
  }

  /** Goes on after {@link #pause}. */
  public void resume() {
    gate.open();
  }

  @Override
  public void close() {
    if (port != null) {
      port.disconnect();
    }
    gate.open();
    gateway.close();
    server.shutdownNow();
    try {
      server.awaitTermination(CLOSE_SECONDS, SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    threads.shutdownNow();
  }
}
