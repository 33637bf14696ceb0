package io.quorate.raft.operator;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.internal.grpc.OperatorCalls;
import io.quorate.raft.operator.Request.Command;
import io.quorate.raft.transport.grpc.GrpcTls;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An administration client that inspects and changes a running group through the {@link
 * OperatorService} of any of its nodes, not necessarily the leader. Immutable.
 *
 * <p>Commands block until they finish, and throw {@link OperatorException} if they fail. Those that
 * change the group return a human-readable description of the result.
 *
 * <p>A node that responds late is polled for up to 20 s before a command is rejected because of it.
 */
public final class RaftOperator {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(250);

  /**
   * Added to the call's deadline, so that the node's more specific timeout error arrives before the
   * client gives up.
   */
  private static final Duration MARGIN = Duration.ofSeconds(10);

  private final BiFunction<byte[], Duration, byte[]> service;
  private final int group;
  private final Duration timeout;

  RaftOperator(BiFunction<byte[], Duration, byte[]> service) {
    this(service, 0, TIMEOUT);
  }

  private RaftOperator(BiFunction<byte[], Duration, byte[]> service, int group, Duration timeout) {
    this.service = service;
    this.group = group;
    this.timeout = timeout;
  }

  /**
   * Returns an operator for group 0 of the node at the given address, without TLS. Each command
   * opens its own connection.
   */
  public static RaftOperator at(PeerAddress address) {
    requireNonNull(address, "address");
    return new RaftOperator((request, time) -> OperatorCalls.call(address, null, request, time));
  }

  /**
   * Returns an operator for group 0 of the node at the given address, using TLS with a certificate
   * that has a name in the cluster.
   */
  public static RaftOperator at(PeerAddress address, GrpcTls tls) {
    requireNonNull(address, "address");
    requireNonNull(tls, "tls");
    return new RaftOperator((request, time) -> OperatorCalls.call(address, tls, request, time));
  }

  /** Returns a copy that operates on the given group. */
  public RaftOperator group(int id) {
    return new RaftOperator(service, id, timeout);
  }

  /**
   * Returns a copy with the given timeout per command. The default is one minute and the maximum is
   * one day.
   */
  public RaftOperator timeout(Duration limit) {
    return new RaftOperator(service, group, requireNonNull(limit, "limit"));
  }

  private Reply call(
      Command command, long node, @Nullable PeerAddress address, boolean acceptsRisk) {
    byte[] request =
        Request.JSON.encode(
            new Request(
                command,
                group,
                node,
                address == null ? null : address.toString(),
                acceptsRisk,
                timeout.toMillis(),
                null,
                List.of()));
    return Reply.of(() ->
        service.apply(
            request, MARGIN.plus(command == Command.STATUS ? Nodes.RESPONSE_TIMEOUT : timeout)));
  }

  /**
   * Returns the members of the group, the state of each, and any problems. Works without a leader.
   */
  public GroupReport status() {
    return requireNonNull(call(Command.STATUS, 0, null, false).group());
  }

  /**
   * Waits until the node responds and the group has no problems, and returns the report. If the
   * timeout expires first, returns the last report, with its problems.
   *
   * @throws OperatorException if the node still cannot be queried when the timeout expires
   */
  public GroupReport awaitHealthy() {
    TimeLimit time = TimeLimit.of(timeout);
    while (true) {
      try {
        GroupReport report = status();
        if (report.problems().isEmpty() || !time.pause()) {
          return report;
        }
      } catch (OperatorException notYet) {
        if (!time.pause()) {
          throw notYet;
        }
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /**
   * Adds a node that becomes a voter once it has caught up, and waits for the promotion if the node
   * is reachable. For an existing member, only changes its address.
   */
  public String add(long node, PeerAddress address) {
    return call(Command.ADD, node, requireNonNull(address, "address"), false).text();
  }

  /** Adds a learner, which receives the log but does not vote. */
  public String addLearner(long node, PeerAddress address) {
    return call(Command.ADD_LEARNER, node, requireNonNull(address, "address"), false).text();
  }

  /** Promotes a learner to voter once it has caught up, and waits for the promotion. */
  public String promote(long node) {
    return call(Command.PROMOTE, node, null, false).text();
  }

  /**
   * Removes a member. The command is rejected if the healthy voters would not form a majority of
   * the remaining voters.
   */
  public String remove(long node) {
    return call(Command.REMOVE, node, null, false).text();
  }

  /**
   * Removes a member even if that loses the quorum, in which case the group cannot commit until
   * enough of the remaining voters are back.
   */
  public String removeRiskingQuorum(long node) {
    return call(Command.REMOVE, node, null, true).text();
  }

  /**
   * Transfers leadership to the given voter or, if {@code node} is 0, to any other healthy voter.
   */
  public String transfer(long node) {
    return call(Command.TRANSFER, node, null, false).text();
  }

  /**
   * Takes a snapshot on the connected node and returns the path of the file on that node. If the
   * node has a leader, the snapshot includes every write acknowledged before the call. A node that
   * knows that it was removed refuses.
   */
  public String snapshot() {
    return snapshot(warning -> {});
  }

  String snapshot(Consumer<String> warnings) {
    Reply reply = call(Command.SNAPSHOT, 0, null, false);
    if (reply.node() != null) {
      warnings.accept(
          "warning: no leader has confirmed the snapshot, so it may lack acknowledged writes");
    }
    return reply.text();
  }

  /**
   * Deletes the group's data on the connected node, provided that the leader confirms that the node
   * is not a member.
   */
  public String drop() {
    return call(Command.DROP, 0, null, false).text();
  }

  /**
   * Deletes the group's data on the connected node unconditionally, even if it is the last copy or
   * the quorum depends on it.
   */
  public String dropRiskingData() {
    return call(Command.DROP, 0, null, true).text();
  }
}
