package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.machine.ProtocolId;

/** Implemented by an observer that counts the calls that wait for a concurrency limit. */
public interface WaitObserver {
  /** Reports a change of 1 when a call begins to wait, and of -1 when its wait ends. */
  void onWaitingCalls(ProtocolId protocol, BranchRef ref, int change);
}
