package io.quorate.raft.internal;

import io.quorate.raft.core.Message;

/**
 * The two classes of messages. A transport sends them separately, so that neither waits for the
 * other.
 */
public enum Traffic {
  /**
   * Heartbeats, votes, reads and their responses. They are small, and delaying them can trigger
   * elections.
   */
  CONTROL,
  /** Log replication messages and their responses. */
  ENTRIES;

  /** The class of a message. */
  public static Traffic of(Message message) {
    return switch (message) {
      case Message.Append m -> ENTRIES;
      case Message.AppendAck m -> ENTRIES;
      case Message.AppendReject m -> ENTRIES;
      case Message.InstallSnapshot m -> ENTRIES;
      case Message.PreVote m -> CONTROL;
      case Message.PreVoteReply m -> CONTROL;
      case Message.RequestVote m -> CONTROL;
      case Message.VoteReply m -> CONTROL;
      case Message.Heartbeat m -> CONTROL;
      case Message.HeartbeatAck m -> CONTROL;
      case Message.TermIsOver m -> CONTROL;
      case Message.TimeoutNow m -> CONTROL;
      case Message.ReadIndex m -> CONTROL;
      case Message.ReadIndexReply m -> CONTROL;
    };
  }
}
