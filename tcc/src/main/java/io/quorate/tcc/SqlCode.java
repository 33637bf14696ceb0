package io.quorate.tcc;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.barrier.SqlChanges;
import java.sql.SQLException;

/** Adapts an {@link SqlResource} to a {@link Resource} that runs its statements one at a time. */
record SqlCode<I, R>(SqlResource<I, R> resource) implements Resource<I, R> {

  /** Returns the resource's statements for the given phase. */
  SqlChanges changes(Phase phase, TccCall<R> call, I input) {
    return switch (phase) {
      case TRY -> resource.reserve(call, input);
      case CONFIRM -> resource.confirm(call, input);
      case CANCEL -> resource.cancel(call, input);
    };
  }

  private void run(TccCall<R> call, I input) throws SQLException {
    BranchRef branch = call.branch();
    changes(branch.phase(), call, input).on(call.connection());
  }

  @Override
  public R reserve(TccCall<R> call, I input) throws SQLException {
    R answer = resource.answer(call, input);
    run(call, input);
    return answer;
  }

  @Override
  public void confirm(TccCall<R> call, I input) throws SQLException {
    run(call, input);
  }

  @Override
  public void cancel(TccCall<R> call, I input) throws SQLException {
    run(call, input);
  }
}
