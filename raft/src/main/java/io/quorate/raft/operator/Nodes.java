package io.quorate.raft.operator;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.operator.OperatorException.Reason;
import io.quorate.raft.transport.grpc.OperatorPort;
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
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Asks this node and the others. Thread-safe; methods block. */
record Nodes(RaftServer server, String cluster, OperatorPort port, AddressBook addresses) {
  /** How long a consensus thread may take for a question; the network gets as much again. */
  static final Duration ANSWER_TIME = Duration.ofSeconds(2);

  /** For how long nodes that are late are asked again before a command is refused. */
  private static final Duration LATE_MAX = Duration.ofSeconds(20);

  long self() {
    return server.config().node();
  }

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

  NodeReport own(int group) {
    return NodeReport.of(
        server,
        TimeLimit.of(ANSWER_TIME)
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
    return Reply.of(
        () ->
            port.call(
                node,
                address,
                Request.JSON.encode(request.to(nameOf(node), time)),
                time.plus(ANSWER_TIME)));
  }

  NodeReport report(int group, long node, @Nullable PeerAddress address) {
    return requireNonNull(askForReport(group, node, address).node());
  }

  private Reply askForReport(int group, long node, @Nullable PeerAddress address) {
    return call(
        node,
        address,
        new Request(Request.Command.REPORT, group, 0, null, false, 1, null, List.of()),
        ANSWER_TIME);
  }

  /**
   * The report of a node from another group is rejected: its term and its members would mislead.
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
    return HealthNote.of(
        TimeLimit.of(ANSWER_TIME)
            .await(node(group).health(), "the consensus thread does not answer"));
  }

  /** Asks all members at once, and then those that only they know of. */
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
              atOnce(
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
   * The same before a change. It is repeated while it does not allow the change and a node was
   * late: one that is busy for a moment, as after its start, is no reason to refuse.
   */
  GroupDiagnosis survey(int group, TimeLimit time, Predicate<GroupDiagnosis> allows) {
    TimeLimit patience = TimeLimit.of(LATE_MAX);
    while (true) {
      TimeLimit answers = TimeLimit.of(ANSWER_TIME);
      GroupDiagnosis survey = survey(group);
      boolean isAnyLate =
          (answers.isOver() && !survey.failures().isEmpty()) || survey.isAnyReturning();
      boolean hasTime =
          !patience.isOver() && time.left().compareTo(ANSWER_TIME.multipliedBy(2)) > 0;
      if (!isAnyLate || !hasTime || allows.test(survey) || !patience.pause()) {
        return survey;
      }
    }
  }

  /** Tells nodes all addresses; returns those that have not taken them. */
  Set<String> sendAddresses(Collection<String> to) {
    Request request =
        new Request(Request.Command.ADDRESSES, 0, 0, null, false, 1, null, addresses.entries());
    return atOnce(
            to,
            id -> {
              if (id != self()) {
                call(id, addresses.all().get(id), request, ANSWER_TIME);
              }
            })
        .keySet();
  }

  /** Returns the failures by id. */
  private static Map<String, String> atOnce(Collection<String> ids, LongConsumer task) {
    Map<String, String> failures = new ConcurrentHashMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (String id : ids) {
        threads.execute(
            () -> {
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
