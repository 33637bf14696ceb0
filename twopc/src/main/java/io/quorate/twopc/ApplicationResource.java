package io.quorate.twopc;

import io.quorate.core.tx.Verdict;
import java.sql.SQLException;
import javax.transaction.xa.XAResource;

/**
 * The owner of an XA resource that the application enlisted itself. The application closes the
 * connection, so the methods that release it do nothing.
 *
 * <p>If the resource fails, its branch is looked up and finished through the XA participants that
 * are registered with the coordinator.
 */
record ApplicationResource(XAResource resource, EnlistedRecovery recovery)
    implements XaBranch.ConnectionOwner {
  @Override
  public void free() {}

  @Override
  public void drop() {}

  @Override
  public void leave() {}

  @Override
  public boolean holds(BranchId id) throws SQLException {
    return recovery.holds(id);
  }

  @Override
  public Verdict finish(BranchId id, boolean commit, int attempt) {
    try {
      return XaErrors.finish(resource, id, commit, attempt);
    } catch (Throwable broken) {
      return recovery.finish(id, commit, attempt);
    }
  }
}
