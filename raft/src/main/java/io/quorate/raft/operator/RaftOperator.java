package io.quorate.raft.operator;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.operator.Request.Command;
import io.quorate.raft.transport.grpc.GrpcTls;
import io.quorate.raft.transport.grpc.OperatorCalls;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sees and changes a running group through the {@link OperatorService} of one of its nodes, which
 * need not lead. Immutable. Methods block, return what was done in words, and throw {@link
 * OperatorException} otherwise.
 */
public final class RaftOperator {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(250);

  /** On top of the timeout, so that the node's own words arrive. */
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

  /** For group 0 of the node at an address, without TLS. Each command makes its own connection. */
  public static RaftOperator at(PeerAddress address) {
    requireNonNull(address, "address");
    return new RaftOperator((request, time) -> OperatorCalls.call(address, null, request, time));
  }

  /** The same with a certificate that has a name in the cluster. */
  public static RaftOperator at(PeerAddress address, GrpcTls tls) {
    requireNonNull(address, "address");
    requireNonNull(tls, "tls");
    return new RaftOperator((request, time) -> OperatorCalls.call(address, tls, request, time));
  }

  /** The same for another group. */
  public RaftOperator group(int id) {
    return new RaftOperator(service, id, timeout);
  }

  /** The same with another limit for each command than a minute; at most a day. */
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
    return Reply.of(
        () ->
            service.apply(
                request, MARGIN.plus(command == Command.STATUS ? Nodes.ANSWER_TIME : timeout)));
  }

  /** The members, how each is, and what is wrong. Needs no leader. */
  public GroupReport status() {
    return requireNonNull(call(Command.STATUS, 0, null, false).group());
  }

  /** The status once the node answers and nothing is wrong, or else when the time is up. */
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
   * Adds a node, which gets its vote when it has caught up; waits for that if the node answers. For
   * a member, changes its address only.
   */
  public String add(long node, PeerAddress address) {
    return call(Command.ADD, node, requireNonNull(address, "address"), false).text();
  }

  /** Adds a node that gets the log and no vote. */
  public String addLearner(long node, PeerAddress address) {
    return call(Command.ADD_LEARNER, node, requireNonNull(address, "address"), false).text();
  }

  /** Gives a learner a vote, once it has caught up. */
  public String promote(long node) {
    return call(Command.PROMOTE, node, null, false).text();
  }

  /** Removes a member, unless the voters that work would be no majority of the rest. */
  public String remove(long node) {
    return call(Command.REMOVE, node, null, false).text();
  }

  /** Removes it even then: the group commits nothing until enough of the rest are back. */
  public String removeRiskingQuorum(long node) {
    return call(Command.REMOVE, node, null, true).text();
  }

  /** Makes a voter the leader; with 0, another one than now. */
  public String transfer(long node) {
    return call(Command.TRANSFER, node, null, false).text();
  }

  /**
   * Has this node write a snapshot; returns the path of its file there. If the node has a leader,
   * it holds all that was acknowledged before.
   */
  public String snapshot() {
    return call(Command.SNAPSHOT, 0, null, false).text();
  }

  /** Deletes the group on this node, if its leader says that the node is no member. */
  public String drop() {
    return call(Command.DROP, 0, null, false).text();
  }

  /** Deletes it in any case: this may be its last copy, or one that its majority needs. */
  public String dropRiskingData() {
    return call(Command.DROP, 0, null, true).text();
  }
}
