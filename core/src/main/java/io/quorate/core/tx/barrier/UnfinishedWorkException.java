package io.quorate.core.tx.barrier;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import java.sql.SQLException;

/**
 * Reports that a call's work has committed the barrier's row without a result. That work may still
 * be running, or may have failed with any part of its changes applied.
 */
final class UnfinishedWorkException extends SQLException {
  private static final long serialVersionUID = 1;

  UnfinishedWorkException(BranchRef ref, Phase unfinished) {
    super(
        "the work of %s#%s/%s committed before it finished, so its outcome is unknown; check the data and resolve the branch by hand"
            .formatted(ref.tx(), ref.branch(), unfinished));
  }
}
