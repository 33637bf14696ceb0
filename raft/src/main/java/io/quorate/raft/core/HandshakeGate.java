package io.quorate.raft.core;

import io.quorate.raft.internal.ForwardingEffects;

/**
 * Forwards all effects, but blocks messages to peers that have not yet recorded this node's boot
 * number. This enforces the invariant of the {@link StartHandshake}.
 */
final class HandshakeGate implements ForwardingEffects {
  private final StartHandshake handshake;

  /** Receives the effects of the current step; null before the first step. */
  @SuppressWarnings("NullAway.Init")
  private Effects out;

  HandshakeGate(StartHandshake handshake) {
    this.handshake = handshake;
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
    if (handshake.maySendTo(to, message)) {
      out.send(to, message);
    }
  }

  /**
   * Drops the entries if the handshake is incomplete. Snapshots need no such override, because
   * {@link Leader} checks the handshake before it sends one.
   */
  @Override
  public void sendAppend(
      long to,
      long term,
      long previousIndex,
      long previousTerm,
      long lastIndex,
      long commitIndex,
      long boot) {
    if (handshake.maySendTo(to, null)) {
      out.sendAppend(to, term, previousIndex, previousTerm, lastIndex, commitIndex, boot);
    }
  }
}
