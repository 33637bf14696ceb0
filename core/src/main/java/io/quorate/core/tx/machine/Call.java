package io.quorate.core.tx.machine;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.tx.BranchRef;
import java.time.Duration;

/**
 * A call to a participant, as requested by a protocol.
 *
 * @param ref the branch and phase to call
 * @param timeout how long to wait for a response before the result counts as unknown; positive
 */
public record Call(BranchRef ref, Duration timeout) {
  public Call {
    requireNonNull(ref, "ref");
    Require.positive("timeout", timeout);
  }
}
