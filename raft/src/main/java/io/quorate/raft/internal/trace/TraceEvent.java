package io.quorate.raft.internal.trace;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Role;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * An event of a node's consensus core.
 *
 * @param name the kind of event
 * @param node the node's id
 * @param hardState its term and vote then
 * @param commitIndex the last entry that it knew to be committed
 * @param role its role
 * @param lastIndex the last entry of its log
 * @param membership the last configuration in its log
 * @param message the message that was sent or received; null for other events
 * @param change the voters of a new configuration; null for other events
 */
public record TraceEvent(
    Name name,
    long node,
    HardState hardState,
    long commitIndex,
    Role role,
    long lastIndex,
    Membership membership,
    @Nullable TracedMessage message,
    @Nullable NodeIds change) {

  /** The event names of etcd's raft library, and their meaning here. */
  public enum Name {
    /** A node starts. */
    INIT_STATE("InitState"),
    /** A node becomes a candidate. */
    BECOME_CANDIDATE("BecomeCandidate"),
    /** A node becomes a follower. */
    BECOME_FOLLOWER("BecomeFollower"),
    /** A node becomes the leader. */
    BECOME_LEADER("BecomeLeader"),
    /** A node's commit index has advanced. */
    COMMIT("Commit"),
    /** A leader appends an entry. */
    REPLICATE("Replicate"),
    /** A leader appends a configuration. */
    CHANGE_CONF("ChangeConf"),
    /** A configuration is applied; it has been in effect since it was appended. */
    APPLY_CONF_CHANGE("ApplyConfChange"),
    /** Writes have become durable. */
    READY("Ready"),
    /** Entries, a heartbeat or a snapshot are sent. */
    SEND_APPEND_ENTRIES_REQUEST("SendAppendEntriesRequest"),
    /** Entries, a heartbeat or a snapshot are received. */
    RECEIVE_APPEND_ENTRIES_REQUEST("ReceiveAppendEntriesRequest"),
    /** A response to entries, a heartbeat or a snapshot is sent. */
    SEND_APPEND_ENTRIES_RESPONSE("SendAppendEntriesResponse"),
    /** A response to entries, a heartbeat or a snapshot is received. */
    RECEIVE_APPEND_ENTRIES_RESPONSE("ReceiveAppendEntriesResponse"),
    /** A vote request is sent. */
    SEND_REQUEST_VOTE_REQUEST("SendRequestVoteRequest"),
    /** A vote request is received. */
    RECEIVE_REQUEST_VOTE_REQUEST("ReceiveRequestVoteRequest"),
    /** A vote is granted or denied. */
    SEND_REQUEST_VOTE_RESPONSE("SendRequestVoteResponse"),
    /** The response to a vote request is received. */
    RECEIVE_REQUEST_VOTE_RESPONSE("ReceiveRequestVoteResponse"),
    /** A snapshot is to be sent. */
    SEND_SNAPSHOT("SendSnapshot"),
    /** A snapshot has been received and replaces the log. */
    RECEIVE_SNAPSHOT("ReceiveSnapshot");

    private final String text;

    Name(String text) {
      this.text = text;
    }

    /** The name in etcd's specification. */
    public String text() {
      return text;
    }
  }

  public TraceEvent {
    requireNonNull(name, "name");
    requireNonNull(hardState, "hardState");
    requireNonNull(role, "role");
    requireNonNull(membership, "membership");
  }

  /** One line of JSON, without a line break, in the format that the specification reads. */
  public String toJson() {
    StringBuilder json = new StringBuilder(256);
    json.append("{\"tag\":\"trace\",\"event\":{\"name\":\"").append(name.text());
    json.append("\",\"nid\":\"").append(node);
    json.append("\",\"state\":{\"term\":").append(hardState.term());
    json.append(",\"vote\":\"").append(hardState.vote());
    json.append("\",\"commit\":").append(commitIndex);
    json.append("},\"role\":\"").append(state(role));
    json.append("\",\"log\":").append(lastIndex);
    json.append(",\"conf\":[").append(ids(membership.voters()));
    json.append(',').append(ids(membership.outgoing())).append(']');
    if (message != null) {
      json.append(",\"msg\":").append(message.toJson());
    }
    if (change != null) {
      json.append(",\"prop\":{\"cc\":{\"newconf\":").append(ids(change)).append("}}");
    }
    return json.append("}}").toString();
  }

  private static String state(Role role) {
    return switch (role) {
      case FOLLOWER -> "StateFollower";
      case PRE_CANDIDATE -> "StatePreCandidate";
      case CANDIDATE -> "StateCandidate";
      case LEADER -> "StateLeader";
    };
  }

  private static String ids(NodeIds ids) {
    StringJoiner text = new StringJoiner("\",\"", "[\"", "\"]").setEmptyValue("[]");
    for (long id : ids.toArray()) {
      text.add(Long.toUnsignedString(id));
    }
    return text.toString();
  }
}
