package io.quorate.core.tx.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the coordinator has stopped because it was closed, another coordinator has taken
 * over, or its log has failed. The next coordinator that acquires the log resumes its transactions.
 */
public final class CoordinatorStoppedException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /**
   * For the coordinators' own use.
   *
   * @hidden
   */
  public CoordinatorStoppedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
