package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.machine.ProtocolId;

/** Reports that a receipt contradicts the verdict of an unchecked step. It is never thrown. */
public final class ReceiptMismatch extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Implemented by an observer that counts mismatches. */
  public interface Observer {
    /** Reports a mismatch, on the thread that made the call. */
    void onReceiptMismatch(ProtocolId protocol, BranchRef ref);
  }

  ReceiptMismatch(String message) {
    super(message, null, false, false);
  }
}
