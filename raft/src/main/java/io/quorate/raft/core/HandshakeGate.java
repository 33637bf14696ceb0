package io.quorate.raft.core;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;

/** Passes all effects on, but messages only to nodes that have stored this node's start. */
final class HandshakeGate implements Effects {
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
  public void send(long to, Message message) {
    if (starts.mayTalkTo(to, message)) {
      out.send(to, message);
    }
  }

  @Override
  public boolean sendStart(long to, StartMessage message) {
    return out.sendStart(to, message);
  }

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

  /** The leader has asked before. */
  @Override
  public void sendSnapshot(long to, long term, long minimumIndex, long boot) {
    out.sendSnapshot(to, term, minimumIndex, boot);
  }

  @Override
  public void hardState(long write, HardState state) {
    out.hardState(write, state);
  }

  @Override
  public void append(long write, EntryBatch batch) {
    out.append(write, batch);
  }

  @Override
  public void truncate(long write, long firstIndex) {
    out.truncate(write, firstIndex);
  }

  @Override
  public void installSnapshot(long write, SnapshotMark mark) {
    out.installSnapshot(write, mark);
  }

  @Override
  public void starts(long write, Starts next) {
    out.starts(write, next);
  }

  @Override
  public void doubtOver(long write) {
    out.doubtOver(write);
  }

  @Override
  public void apply(long index) {
    out.apply(index);
  }

  @Override
  public void readReady(long read, long index) {
    out.readReady(read, index);
  }

  @Override
  public void readRefused(long read, Refusal why) {
    out.readRefused(read, why);
  }

  @Override
  public void refused(Refusal why) {
    out.refused(why);
  }

  @Override
  public void compact(long index) {
    out.compact(index);
  }

  @Override
  public void role(RoleChange change) {
    out.role(change);
  }
}
