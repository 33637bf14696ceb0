package io.quorate.raft.core;

import io.quorate.raft.internal.ForwardingEffects;

/** Passes all effects on, but messages only to nodes that have stored this node's start. */
final class HandshakeGate implements ForwardingEffects {
  private final IncarnationHandshake starts;

  /** The effects of the current step; none before the first. */
  @SuppressWarnings("NullAway.Init")
  private Effects out;

  HandshakeGate(IncarnationHandshake starts) {
    this.starts = starts;
  }

  HandshakeGate to(Effects effects) {
    out = effects;
    return this;
  }

  @Override
  public Effects out() {
    return out;
  }

  @Override
  public void send(long to, Message message) {
    if (starts.mayTalkTo(to, message)) {
      out.send(to, message);
    }
  }

  /** A snapshot needs no such check: the leader has made it before. */
  @Override
  public void sendAppend(
      long to,
      long term,
      long previousIndex,
      long previousTerm,
      long lastIndex,
      long commitIndex,
      long boot) {
    if (starts.mayTalkTo(to, null)) {
      out.sendAppend(to, term, previousIndex, previousTerm, lastIndex, commitIndex, boot);
    }
  }
}
