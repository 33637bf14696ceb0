package io.quorate.core.tx;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import java.time.Instant;

/**
 * Identifies one call to one participant of a transaction. It carries everything that the
 * participant needs to make the call idempotent and to reject a coordinator that has been replaced.
 * A <em>branch</em> is one participant's part of one transaction.
 *
 * @param tx the transaction ID
 * @param branch the branch name, unique within the transaction: 1 to {@value #BRANCH_LENGTH_MAX}
 *     printable ASCII characters, excluding space and '#'
 * @param phase the phase to run
 * @param attempt the attempt number, starting at 1 for each phase
 * @param epoch the coordinator's fencing token
 * @param startedAt when the transaction began, by the log's clock; lets a participant reject a
 *     transaction that is older than its retained deduplication records, and tell it from another
 *     with the same ID. It must be the same in every call of the transaction
 */
public record BranchRef(
    TxId tx, String branch, Phase phase, int attempt, Epoch epoch, Instant startedAt) {

  /** The maximum length of a branch name, in characters. */
  public static final int BRANCH_LENGTH_MAX = 64;

  /**
   * Separates the ID from the branch in a key. Branch names exclude it, so keys are unambiguous.
   */
  private static final char KEY_SEPARATOR = '#';

  public BranchRef {
    requireNonNull(tx, "tx");
    Names.requirePrintable("branch", branch, BRANCH_LENGTH_MAX);
    if (branch.indexOf(KEY_SEPARATOR) >= 0) {
      throw new IllegalArgumentException(
          "branch: \"" + branch + "\" (expected: without '" + KEY_SEPARATOR + "')");
    }
    requireNonNull(phase, "phase");
    requireNonNull(epoch, "epoch");
    requireNonNull(startedAt, "startedAt");
    Require.atLeast("attempt", attempt, 1);
  }

  /**
   * Returns the idempotency key for this phase of this branch. The key is the same for every
   * attempt and every coordinator.
   */
  public String key() {
    return key(phase);
  }

  /** Returns the idempotency key for another phase of this branch. */
  public String key(Phase other) {
    return tx.value() + KEY_SEPARATOR + branch + '/' + other;
  }
}
