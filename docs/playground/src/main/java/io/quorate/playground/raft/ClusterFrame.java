package io.quorate.playground.raft;

import io.quorate.playground.raft.Network.Envelope;
import io.quorate.playground.run.Json;
import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Message;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.EntryBatch;
import java.util.List;

/** Describes a cluster as JSON. Its size is bounded: only the ends of the logs are included. */
final class ClusterFrame {
  private static final int ENTRIES_SHOWN = 8;
  private static final int WRITES_SHOWN = 6;

  private ClusterFrame() {}

  static Json of(Cluster cluster) {
    int longest = cluster.nodes.stream().mapToInt(node -> node.disk.log().size()).max().orElse(0);
    int skipped = Math.max(0, longest - ENTRIES_SHOWN);
    return new Json()
        .put("millis", cluster.nanos() / 1_000_000)
        .put("firstIndex", skipped + 1)
        .put("lastIndex", skipped + ENTRIES_SHOWN)
        .put("nodes", cluster.nodes.stream().map(node -> node(cluster, node, skipped)).toList())
        .put("messages", cluster.network.inFlight().stream().map(m -> message(cluster, m)).toList())
        .put("writes", writes(cluster.client))
        .put("events", cluster.events);
  }

  private static Json node(Cluster cluster, Node node, int skipped) {
    Json json = new Json().put("id", node.id);
    HardState hardState = node.disk.durableHardState();
    long durable = node.disk.log().size();
    long commit = 0;
    if (node.isUp()) {
      Status status = node.status();
      json.put("role", status.role());
      hardState = status.hardState();
      durable = status.durableIndex();
      commit = status.commitIndex();
    } else {
      json.put("role", "down");
    }
    return json.put("term", hardState.term())
        .put("timer", node.timer.remainingPercent())
        .put("separated", cluster.network.isSeparated(node.id))
        .put("stalled", node.disk.stalled)
        .put("log", entries(node.disk.log().stream().skip(skipped).toList(), durable, commit));
  }

  private static List<Json> entries(List<EntryBatch> log, long durable, long commit) {
    return log.stream()
        .map(entry -> {
          long index = entry.firstIndex();
          String state = index > durable ? "written" : index > commit ? "fsynced" : "committed";
          return entry(entry).put("state", state);
        })
        .toList();
  }

  private static Json entry(EntryBatch entry) {
    return new Json()
        .put("index", entry.firstIndex())
        .put("term", entry.term())
        .put("value", Client.value(entry.payload()));
  }

  private static Json message(Cluster cluster, Envelope envelope) {
    Json json =
        new Json()
            .put("id", envelope.id())
            .put("from", envelope.from())
            .put("to", envelope.to())
            .put("progress", 100 * (cluster.tick() - envelope.sentTick()) / Network.LATENCY_TICKS)
            .put("blocked", cluster.network.isBlocked(envelope))
            .put("kind", kind(envelope.message()))
            .put("term", envelope.message().term());
    if (envelope.message() instanceof Message.Append append && !append.batches().isEmpty()) {
      json.put("entry", entry(append.batches().getFirst()));
    }
    return json;
  }

  static String kind(Message message) {
    return switch (message) {
      case Message.PreVote ask -> "pre-vote";
      case Message.PreVoteReply reply -> reply.granted() ? "pre-vote-granted" : "pre-vote-denied";
      case Message.RequestVote ask -> "request-vote";
      case Message.VoteReply reply -> reply.granted() ? "vote-granted" : "vote-denied";
      case Message.Append append -> "append";
      case Message.AppendAck ack -> "append-ack";
      case Message.AppendReject reject -> "append-reject";
      case Message.Heartbeat heartbeat -> "heartbeat";
      case Message.HeartbeatAck ack -> "heartbeat-ack";
      case Message.TermIsOver over -> "term-is-over";
      case Message.TimeoutNow now -> "timeout-now";
      case Message.InstallSnapshot install -> "other";
      case Message.ReadIndex ask -> "other";
      case Message.ReadIndexReply reply -> "other";
    };
  }

  private static List<Json> writes(Client client) {
    return client.writes().stream()
        .skip(Math.max(0, client.writes().size() - WRITES_SHOWN))
        .map(write ->
            new Json()
                .put("value", write.value())
                .put("node", write.node())
                .put("fate", client.fate(write)))
        .toList();
  }
}
