package io.quorate.raft.internal.trace;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.core.Message;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A message in the terms of etcd's specification, which counts single entries, and in which a
 * heartbeat has an index.
 *
 * @param type {@code MsgApp}, {@code MsgAppResp}, {@code MsgHeartbeat}, {@code MsgHeartbeatResp},
 *     {@code MsgVote}, {@code MsgVoteResp} or {@code MsgSnap}
 * @param term the sender's term
 * @param from the sender
 * @param to the receiver
 * @param entries how many entries; of a snapshot, the last entry in it
 * @param logTerm the term of the entry at {@code index}
 * @param index the entry before those sent, or the last that is acknowledged
 * @param commit the sender's commit index, if the message has it
 * @param reject whether it is a refusal
 * @param rejectHint the index from which to continue
 */
record TracedMessage(
    String type,
    long term,
    long from,
    long to,
    long entries,
    long logTerm,
    long index,
    long commit,
    boolean reject,
    long rejectHint) {
  public TracedMessage {
    requireNonNull(type, "type");
  }

  /**
   * Null for messages that the specification does not have: pre-votes, reads, leadership transfers.
   */
  static @Nullable TracedMessage of(long from, long to, Message message) {
    return switch (message) {
      case Message.RequestVote request ->
          plain("MsgVote", from, to, request.term()).at(request.lastTerm(), request.lastIndex());
      case Message.VoteReply reply ->
          plain("MsgVoteResp", from, to, reply.term()).rejects(!reply.granted(), 0);
      case Message.Append append -> {
        long entries = append.batches().stream().mapToLong(batch -> batch.payload().count()).sum();
        yield append(
            from,
            to,
            append.term(),
            append.previousIndex(),
            append.previousTerm(),
            entries,
            append.commitIndex());
      }
      case Message.AppendAck ack ->
          plain("MsgAppResp", from, to, ack.term()).at(0, ack.matchIndex());
      case Message.AppendReject reject ->
          plain("MsgAppResp", from, to, reject.term())
              .at(reject.hintTerm(), reject.previousIndex())
              .rejects(true, reject.hintIndex());
      case Message.TermIsOver over -> plain("MsgAppResp", from, to, over.term());
      case Message.Heartbeat heartbeat -> plain("MsgHeartbeat", from, to, heartbeat.term());
      case Message.HeartbeatAck ack -> plain("MsgHeartbeatResp", from, to, ack.term());
      case Message.InstallSnapshot install ->
          snapshot(from, to, install.term(), install.mark().index());
      case Message.PreVote request -> null;
      case Message.PreVoteReply reply -> null;
      case Message.TimeoutNow now -> null;
      case Message.ReadIndex request -> null;
      case Message.ReadIndexReply reply -> null;
    };
  }

  static TracedMessage append(
      long from, long to, long term, long index, long logTerm, long entries, long commit) {
    return new TracedMessage("MsgApp", term, from, to, entries, logTerm, index, commit, false, 0);
  }

  static TracedMessage snapshot(long from, long to, long term, long lastIndex) {
    return new TracedMessage("MsgSnap", term, from, to, lastIndex, 0, 0, 0, false, 0);
  }

  private static TracedMessage plain(String type, long from, long to, long term) {
    return new TracedMessage(type, term, from, to, 0, 0, 0, 0, false, 0);
  }

  private TracedMessage at(long entryTerm, long entryIndex) {
    return new TracedMessage(
        type, term, from, to, entries, entryTerm, entryIndex, commit, reject, rejectHint);
  }

  private TracedMessage rejects(boolean rejects, long hint) {
    return new TracedMessage(type, term, from, to, entries, logTerm, index, commit, rejects, hint);
  }

  /** Returns whether this is a request rather than a response. */
  boolean isRequest() {
    return !type.endsWith("Resp");
  }

  boolean isVote() {
    return type.startsWith("MsgVote");
  }

  String toJson() {
    return String.format(
        Locale.ROOT,
        "{\"type\":\"%s\",\"term\":%d,\"from\":\"%d\",\"to\":\"%d\",\"entries\":%d,\"logTerm\":%d,"
            + "\"index\":%d,\"commit\":%d,\"vote\":\"0\",\"reject\":%b,\"rejectHint\":%d}",
        type,
        term,
        from,
        to,
        entries,
        logTerm,
        index,
        commit,
        reject,
        rejectHint);
  }
}
