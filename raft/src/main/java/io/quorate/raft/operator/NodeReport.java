package io.quorate.raft.operator;

import io.quorate.raft.RaftServer;
import io.quorate.raft.core.Status;
import io.quorate.raft.internal.Diagnostics;
import io.quorate.raft.membership.Membership;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node's report of its own state in one group. Node ids are unsigned decimal numbers.
 *
 * @param role one of {@code "leader"}, {@code "follower"}, {@code "pre_candidate"}, {@code
 *     "candidate"} and {@code "stopped"}
 * @param leader the id of the leader; {@code "0"} if it is unknown
 * @param freeBytes the free space on the log's disk; -1 if it is unknown
 * @param hasRoom whether the log has enough disk space to accept new commands
 * @param diskWaitMillis how long the oldest pending write has been waiting to become durable
 * @param inDoubt whether the node may have lost acknowledged entries, and therefore does not vote
 * @param stopped the reason why the node stopped; {@code null} while it is running
 * @param members the kind of each member, by id: {@code voter}, {@code learner}, {@code joining}
 *     (votes once it has caught up) or {@code leaving}
 * @param formerVoters the old voters during joint consensus, a majority of which is also required
 * @param silentMillis the milliseconds since the last message from each peer that has sent one
 * @param followers on the leader, the replication state of each follower: {@code replicate}, {@code
 *     probe}, {@code snapshot} or {@code silent}
 */
public record NodeReport(
    String id,
    String role,
    long term,
    String leader,
    long lastIndex,
    long commitIndex,
    long appliedIndex,
    long snapshotIndex,
    long freeBytes,
    boolean hasRoom,
    long diskWaitMillis,
    boolean inDoubt,
    @Nullable String stopped,
    Map<String, String> members,
    Set<String> formerVoters,
    Map<String, Long> silentMillis,
    Map<String, String> followers) {
  static final String VOTER = "voter";
  static final String LEARNER = "learner";
  static final String JOINING = "joining";
  static final String SILENT = "silent";

  static NodeReport of(RaftServer server, Diagnostics node) {
    Status status = node.status();
    Membership membership = status.membership();
    Map<String, String> members = new TreeMap<>();
    Set<String> former = new TreeSet<>();
    for (long id : membership.members().toArray()) {
      members.put(text(id), kind(membership, id));
      if (membership.quorum().outgoing().voters().contains(id)) {
        former.add(text(id));
      }
    }
    Map<String, Long> silences = new TreeMap<>();
    node.silences().forEach((id, time) -> silences.put(text(id), time.toMillis()));
    Map<String, String> followers = new TreeMap<>();
    status
        .followers()
        .forEach(each ->
            followers.put(
                text(each.node()), each.active() && each.appeared() ? word(each.state()) : SILENT));
    Throwable stopped = node.stopped();
    return new NodeReport(
        text(status.self()),
        stopped == null ? word(status.role()) : "stopped",
        status.hardState().term(),
        text(status.leader()),
        status.lastIndex(),
        status.commitIndex(),
        status.appliedIndex(),
        status.snapshot().index(),
        server.freeBytes(),
        server.hasRoom(),
        node.diskWait().toMillis(),
        status.inDoubt(),
        stopped == null ? null : stopped.toString(),
        members,
        former,
        silences,
        followers);
  }

  private static String kind(Membership membership, long id) {
    if (membership.voters().contains(id)) {
      return VOTER;
    }
    if (membership.promoting().contains(id)) {
      return JOINING;
    }
    return membership.learners().contains(id) ? LEARNER : "leaving";
  }

  static String text(long id) {
    return Long.toUnsignedString(id);
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  boolean leads() {
    return role.equals("leader");
  }

  boolean hearsLeader(Duration within) {
    return leads() || silentMillis.getOrDefault(leader, Long.MAX_VALUE) < within.toMillis();
  }

  Set<String> voters() {
    return members.keySet().stream()
        .filter(id -> VOTER.equals(members.get(id)))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
