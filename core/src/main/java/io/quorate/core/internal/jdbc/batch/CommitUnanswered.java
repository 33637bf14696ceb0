package io.quorate.core.internal.jdbc.batch;

import java.sql.SQLException;

/** A COMMIT got no definite response, so its plan may or may not have been written. */
public final class CommitUnanswered extends SQLException {
  private static final long serialVersionUID = 1;

  public final transient BatchPlan plan;
  public final SQLException failure;

  public CommitUnanswered(BatchPlan plan, SQLException failure) {
    super(failure.getMessage(), failure.getSQLState(), failure.getErrorCode(), failure);
    this.plan = plan;
    this.failure = failure;
  }
}
