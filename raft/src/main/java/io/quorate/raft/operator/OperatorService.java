package io.quorate.raft.operator;

import io.quorate.core.tx.codec.PayloadException;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.internal.grpc.OperatorPort;
import io.quorate.raft.internal.replica.Replica;
import io.quorate.raft.internal.storage.SnapshotStore;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.operator.OperatorException.Reason;
import io.quorate.raft.storage.StorageException;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The administration endpoint of a server. It serves {@link RaftOperator} and {@code ./quorate
 * raft} on the transport's port, so that they can inspect and change the server's groups. Start it
 * on every node, before joining any group.
 *
 * <p><b>Access control.</b> With mutual TLS, a caller needs a certificate with a name in the
 * cluster, such as {@code quorate://CLUSTER/operator}. Without it, anyone who can reach the port
 * can run any command.
 *
 * <p><b>Health checks.</b> The standard gRPC health check supports the service names {@code alive}
 * and {@code ready}. The empty name is equivalent to {@code ready}.
 *
 * <p><b>Addresses</b> of added nodes are stored in the server's directory and propagated to all
 * members, including those that come back later.
 *
 * <p>Thread-safe. The service stops when its server is closed.
 *
 * <p>The health service offers {@code Check}, but not {@code Watch}.
 */
public final class OperatorService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OperatorService.class);

  /** How long a snapshot waits for a silent leader. A learner never stops naming its last one. */
  private static final Duration LEADER_WAIT = Duration.ofSeconds(10);

  private final Nodes nodes;
  private final LeaderCommands leader;
  private final AddressGossip gossip;

  private OperatorService(Nodes nodes) {
    this.nodes = nodes;
    leader = new LeaderCommands(nodes);
    gossip = new AddressGossip(nodes);
  }

  /**
   * Starts the service for a server, on the transport with which the server was opened. It
   * advertises the transport's bind address or, if that is a wildcard address, the local host name.
   *
   * @throws IllegalArgumentException if the host cannot be resolved
   */
  public static OperatorService start(RaftServer server, GrpcTransport transport) {
    PeerAddress bound = new OperatorPort(transport).address();
    try {
      return start(
          server,
          transport,
          InetAddress.getByName(bound.host()).isAnyLocalAddress()
              ? new PeerAddress(InetAddress.getLocalHost().getHostName(), bound.port())
              : bound);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(
          "bind: " + bound + " (expected: a resolvable host name, or an advertised address)", e);
    }
  }

  /**
   * Starts the service for a node that its peers reach at an address other than its bind address.
   *
   * @param advertised the address given to new nodes that have none configured for this node
   */
  public static OperatorService start(
      RaftServer server, GrpcTransport transport, PeerAddress advertised) {
    OperatorPort port = new OperatorPort(transport);
    ServerConfig config = server.config();
    AddressBook addresses =
        new AddressBook(
            config.directory(),
            port,
            config.node(),
            PeerAddress.parse(advertised.toString()),
            InstantSource.system());
    OperatorService service =
        new OperatorService(new Nodes(server, port.qualifiedCluster(), port, addresses));
    port.serve(
        service::handle,
        Map.of("alive", service::isAlive, "ready", service::isReady, "", service::isReady));
    Thread.ofVirtual().name("quorate-raft-addresses").start(service.gossip);
    if (!port.isAuthenticated()) {
      LOG.warn(
          "raft.operator.unauthenticated address={}; anyone who can reach it can remove nodes and"
              + " drop groups",
          port.address());
    }
    return service;
  }

  /** Returns an operator that calls this service directly, within this process. */
  public RaftOperator operator() {
    return new RaftOperator((request, timeout) -> handle(request));
  }

  /**
   * Returns whether the consensus thread responds and no group has stopped. Suitable as a liveness
   * probe: if it returns false, a restart may help.
   */
  public boolean isAlive() {
    return !nodes.server().isClosed()
        && holdsForAll(node -> node.diagnostics().thenApply(now -> now.stopped() == null));
  }

  /**
   * Returns whether the server has joined at least one group and a linearizable read succeeds in
   * every group. Suitable as a readiness probe.
   */
  public boolean isReady() {
    return !nodes.joined().isEmpty() && holdsForAll(OperatorService::isReady);
  }

  /**
   * Checks readiness with a linearizable read. The read is skipped while there is no leader,
   * because the reads of repeated probes would accumulate.
   */
  private static CompletableFuture<Boolean> isReady(RaftNode node) {
    return node.status()
        .thenCompose(now ->
            now.leader() == 0 || now.inDoubt()
                ? CompletableFuture.completedFuture(false)
                : node.read(() -> true));
  }

  private boolean holdsForAll(Function<RaftNode, CompletableFuture<Boolean>> check) {
    List<CompletableFuture<Boolean>> results =
        nodes.joined().stream()
            .map(node ->
                check
                    .apply(node)
                    .exceptionally(refused -> false)
                    .completeOnTimeout(
                        false, Nodes.RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
            .toList();
    return results.stream().allMatch(CompletableFuture::join);
  }

  private byte[] handle(byte[] request) {
    Reply reply;
    try {
      reply = handle(Request.JSON.decode(request));
    } catch (OperatorException e) {
      reply = Reply.failed(e.reason(), e);
    } catch (PayloadException | IllegalArgumentException e) {
      reply = Reply.failed(Reason.REFUSED, e);
    }
    return Reply.JSON.encode(reply);
  }

  private Reply handle(Request request) {
    String self = nodes.nameOf(nodes.self());
    if (request.recipient() != null && !request.recipient().equals(self)) {
      throw new OperatorException(
          Reason.REFUSED,
          "this address belongs to node %s, not to node %s; check the address"
              .formatted(self, request.recipient()));
    }
    int group = request.group();
    TimeLimit time = TimeLimit.of(Duration.ofMillis(request.timeoutMillis()));
    return switch (request.command()) {
      case STATUS ->
          new Reply(null, "", null, nodes.survey(group).report(group, nodes.addresses().all()));
      case REPORT -> {
        NodeReport own = nodes.own(group);
        yield new Reply(null, nodes.health(group).text(), own, null);
      }
      case ADDRESSES -> {
        nodes.addresses().merge(request.addresses());
        yield Reply.done("");
      }
      case SNAPSHOT -> {
        boolean isCurrent = catchUp(group, time);
        Reply done = logged(request, snapshot(group, isCurrent, time));
        yield isCurrent ? done : new Reply(null, done.text(), nodes.own(group), null);
      }
      case DROP -> logged(request, drop(group, request.acceptsRisk(), time));
      case ADD, ADD_LEARNER, REMOVE, PROMOTE, TRANSFER ->
          logged(request, leader.run(request, time));
    };
  }

  private static Reply logged(Request request, String done) {
    LOG.info(
        "raft.operator.done command={} group={} acceptsRisk={} result={}",
        request.command(),
        request.group(),
        request.acceptsRisk(),
        ReportText.line(done));
    return Reply.done(done);
  }

  /** Waits until this node has every acknowledged write; returns false if it has no leader. */
  private boolean catchUp(int group, TimeLimit time) {
    CompletableFuture<Boolean> read = isReady(nodes.node(group));
    String late = "this node has not caught up with its leader: see status";
    TimeLimit wait = TimeLimit.of(LEADER_WAIT);
    time.until(
        () -> read.isDone() || (wait.isOver() && !nodes.own(group).hearsLeader(LEADER_WAIT)), late);
    if (nodes.inspect(group, Replica::isRemoved)) {
      throw new OperatorException(
          Reason.REFUSED,
          ("node %s was removed from group %d and may lack the latest writes; use a"
                  + " current member")
              .formatted(NodeReport.text(nodes.self()), group));
    }
    return read.isDone() && time.await(read, late);
  }

  /** Takes a snapshot, verifies it and returns its path. */
  private String snapshot(int group, boolean isCurrent, TimeLimit time) {
    RaftNode node = nodes.node(group);
    NodeReport own = nodes.own(group);
    if (own.appliedIndex() == 0 && !isCurrent) {
      throw new OperatorException(
          Reason.REFUSED,
          "group " + group + " has applied nothing on this node, so there is nothing to snapshot");
    }
    node.snapshot();
    String timeoutMessage =
        "the snapshot is not written yet; if it has failed, the node has logged"
            + " raft.snapshot.failed";
    // The status also counts the checkpoints of a durable state machine, which have no such file.
    Path directory = nodes.server().snapshotDirectory(group).toAbsolutePath();
    boolean isRewriting = false;
    do {
      Path file = newestSnapshot(directory, own.appliedIndex()).orElse(null);
      try {
        if (file != null && nodes.own(group).snapshotIndex() >= own.appliedIndex()) {
          SnapshotStore.verifyFile(file);
          return file.toString();
        }
      } catch (IOException | StorageException unusable) {
        timeoutMessage = "the snapshot is damaged, and not replaced yet: " + unusable.getMessage();
        if (!isRewriting) {
          isRewriting = true;
          LOG.warn("raft.snapshot.damaged file={} cause={}", file, unusable.getMessage());
          node.rewriteSnapshot();
        }
      }
    } while (time.pause());
    throw new OperatorException(Reason.UNFINISHED, timeoutMessage);
  }

  private static Optional<Path> newestSnapshot(Path directory, long indexMin) {
    String oldest =
        SnapshotStore.fileName(new SnapshotMark(Math.max(1, indexMin), 1, Membership.NONE));
    return Stream.ofNullable(directory.toFile().list())
        .flatMap(Stream::of)
        .filter(name -> name.endsWith(".snapshot") && name.compareTo(oldest) >= 0)
        .max(Comparator.naturalOrder())
        .map(directory::resolve);
  }

  private String drop(int group, boolean acceptsRisk, TimeLimit time) {
    RaftServer server = nodes.server();
    String self = NodeReport.text(nodes.self());
    if (!server.groups().contains(group)) {
      throw new OperatorException(
          Reason.REFUSED, "group: %s (expected: one of %s)".formatted(group, server.groups()));
    }
    Predicate<GroupDiagnosis> isSafe = survey -> isOutside(survey.best(), self);
    if (!acceptsRisk
        && (server.node(group) == null || !isSafe.test(nodes.survey(group, time, isSafe)))) {
      throw new OperatorException(
          Reason.UNSAFE,
          "no leader of group %s confirms that node %s is not a member: remove the node first, or use --risk-losing-data"
              .formatted(group, self));
    }
    server.drop(group);
    return "group " + group + " is dropped on node " + self;
  }

  private static boolean isOutside(NodeReport best, String self) {
    return best.members().isEmpty()
        || (best.leads() && !best.id().equals(self) && !best.members().containsKey(self));
  }

  /** Stops accepting calls. The server keeps running. */
  @Override
  public void close() {
    gossip.stop();
    nodes.port().close();
  }
}
