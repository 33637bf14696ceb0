package io.quorate.raft.operator;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.internal.grpc.OperatorPort;
import io.quorate.raft.internal.replica.Replica;
import io.quorate.raft.operator.OperatorException.Reason;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the status reports that operator commands need, from the local node directly and from
 * its peers through their operator services. A <em>survey</em> queries every member of a group and
 * combines the responses into a {@link GroupDiagnosis}. Thread-safe; methods block.
 *
 * @param server the local server
 * @param cluster the name of the cluster
 * @param port makes the calls to peers
 * @param addresses the known addresses of the peers
 */
record Nodes(RaftServer server, String cluster, OperatorPort port, AddressBook addresses) {
  /**
   * The timeout for querying a node's consensus thread. A call to a peer is allowed this much
   * additional time for the network.
   */
  static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  /** How long slow nodes are retried before a command is rejected. */
  private static final Duration SLOW_NODE_WAIT = Duration.ofSeconds(20);

  long self() {
    return server.config().node();
  }

  /** Returns the name by which a request identifies its recipient, {@code CLUSTER/ID}. */
  String nameOf(long node) {
    return cluster + "/" + NodeReport.text(node);
  }

  RaftNode node(int group) {
    RaftNode node = server.node(group);
    if (node == null) {
      throw new OperatorException(
          Reason.REFUSED,
          "group: %s is not joined on node %s (expected: one of %s)"
              .formatted(
                  group, NodeReport.text(self()), joined().stream().map(RaftNode::group).toList()));
    }
    return node;
  }

  List<RaftNode> joined() {
    return server.nodes();
  }

  /** Returns the local node's status report for a group. */
  NodeReport own(int group) {
    return NodeReport.of(
        server,
        TimeLimit.of(RESPONSE_TIMEOUT)
            .await(
                node(group).diagnostics(),
                "the consensus thread of node "
                    + NodeReport.text(self())
                    + " does not answer: check its disk"));
  }

  Reply call(long node, @Nullable PeerAddress address, Request request, Duration time) {
    if (address == null) {
      throw new OperatorException(
          Reason.UNAVAILABLE, "the address of node " + NodeReport.text(node) + " is not known");
    }
    return Reply.of(() ->
        port.call(
            node,
            address,
            Request.JSON.encode(request.to(nameOf(node), time)),
            time.plus(RESPONSE_TIMEOUT)));
  }

  NodeReport report(int group, long node, @Nullable PeerAddress address) {
    return requireNonNull(askForReport(group, node, address).node());
  }

  private Reply askForReport(int group, long node, @Nullable PeerAddress address) {
    return call(
        node,
        address,
        new Request(Request.Command.REPORT, group, 0, null, false, 1, null, List.of()),
        RESPONSE_TIMEOUT);
  }

  /**
   * Fetches a peer's report, and adds the peer's health details to {@code notes}. The report is
   * rejected if the peer belongs to an unrelated group with the same id, because its term and
   * membership would distort the diagnosis.
   */
  private NodeReport report(
      int group, long node, @Nullable PeerAddress address, Map<String, HealthNote> notes) {
    Reply reply = askForReport(group, node, address);
    HealthNote note = HealthNote.parse(reply.text());
    notes.put(NodeReport.text(node), note);
    if (note.isForeignTo(health(group))) {
      throw new OperatorException(
          Reason.REFUSED, "node " + NodeReport.text(node) + " " + GroupDiagnosis.FOREIGN);
    }
    return requireNonNull(reply.node());
  }

  HealthNote health(int group) {
    return inspect(group, HealthNote::of);
  }

  <T> T inspect(int group, Function<Replica, T> query) {
    return TimeLimit.of(RESPONSE_TIMEOUT)
        .await(node(group).inspect(query), "the consensus thread does not answer");
  }

  /**
   * Collects reports from all members concurrently. The local membership may be outdated, so this
   * continues with any further members that the most authoritative report lists, normally the
   * leader's.
   */
  GroupDiagnosis survey(int group) {
    NodeReport own = own(group);
    GroupDiagnosis survey =
        new GroupDiagnosis(
            own.id(),
            new ConcurrentHashMap<>(Map.of(own.id(), own)),
            new ConcurrentHashMap<>(),
            new ConcurrentHashMap<>(Map.of(own.id(), health(group))));
    Set<String> asked = new HashSet<>(Set.of(own.id()));
    while (true) {
      List<String> next = survey.best().members().keySet().stream().filter(asked::add).toList();
      if (next.isEmpty()) {
        return survey;
      }
      survey
          .failures()
          .putAll(
              runConcurrently(
                  next,
                  id ->
                      survey
                          .answers()
                          .put(
                              NodeReport.text(id),
                              report(group, id, addresses.all().get(id), survey.notes()))));
    }
  }

  /**
   * Collects reports in order to check that an operator command is safe. Retries while the check
   * fails and some node is slow to respond or has just restarted, so that a briefly busy node does
   * not cause the command to be rejected.
   *
   * @param time the deadline of the command
   * @param allows the safety check
   */
  GroupDiagnosis survey(int group, TimeLimit time, Predicate<GroupDiagnosis> allows) {
    TimeLimit retryDeadline = TimeLimit.of(SLOW_NODE_WAIT);
    while (true) {
      TimeLimit answers = TimeLimit.of(RESPONSE_TIMEOUT);
      GroupDiagnosis survey = survey(group);
      boolean isAnyLate =
          (answers.isOver() && !survey.failures().isEmpty()) || survey.isAnyReturning();
      boolean hasTime =
          !retryDeadline.isOver() && time.left().compareTo(RESPONSE_TIMEOUT.multipliedBy(2)) > 0;
      if (!isAnyLate || !hasTime || allows.test(survey) || !retryDeadline.pause()) {
        return survey;
      }
    }
  }

  /** Sends the address book to the given nodes; returns those for which the call failed. */
  Set<String> sendAddresses(Collection<String> to) {
    Request request =
        new Request(Request.Command.ADDRESSES, 0, 0, null, false, 1, null, addresses.entries());
    return runConcurrently(
            to,
            id -> {
              if (id != self()) {
                call(id, addresses.all().get(id), request, RESPONSE_TIMEOUT);
              }
            })
        .keySet();
  }

  /** Runs a task for each node concurrently; returns the error messages by node id. */
  private static Map<String, String> runConcurrently(Collection<String> ids, LongConsumer task) {
    Map<String, String> failures = new ConcurrentHashMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (String id : ids) {
        threads.execute(() -> {
          try {
            task.accept(Long.parseUnsignedLong(id));
          } catch (RuntimeException e) {
            failures.put(id, String.valueOf(e.getMessage()));
          }
        });
      }
    }
    return failures;
  }
}
