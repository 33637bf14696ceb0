package io.quorate.twopc;

import io.quorate.core.internal.tx.database.MySqlServer;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A resource manager for a database with an XA driver, whose connections it pools. */
final class XaStore implements XaResourceManager {
  private final XaPool pool;

  XaStore(XADataSource source) {
    pool = new XaPool(source, Ticker.system());
  }

  @Override
  public Connection connection() throws SQLException {
    XaPool.Entry physical = pool.borrow();
    try {
      Connection handle = physical.connection().getConnection();
      handle.setAutoCommit(true);
      return EnlistedConnection.outside(handle, used -> reuse(physical, used));
    } catch (Throwable failed) {
      physical.discard();
      throw failed;
    }
  }

  /** Returns a connection to the pool if its session can be restored, and otherwise closes it. */
  private void reuse(XaPool.Entry physical, EnlistedConnection used) {
    if (used.foundReadOnly()) {
      pool.discardIdle();
    }
    boolean isClean;
    try (Connection handle = used.connection()) {
      if (!handle.getAutoCommit()) {
        handle.rollback();
        handle.setAutoCommit(true);
      }
      isClean = !handle.isClosed() && used.session().restore();
    } catch (Throwable broken) {
      isClean = false;
    }
    if (isClean) {
      pool.giveBack(physical);
    } else {
      physical.discard();
    }
  }

  @Override
  public Branch begin(BranchId id, String participant) throws SQLException {
    XaPool.Entry physical = pool.borrow();
    try {
      Connection handle = physical.connection().getConnection();
      Xid xid = id.xid();
      XAResource resource = physical.connection().getXAResource();
      EnlistedConnection enlisted = EnlistedConnection.start(handle, resource, xid);
      return new XaBranch(
          id, xid, participant, resource, new PooledOwner(physical, enlisted), enlisted);
    } catch (XAException refused) {
      physical.discard();
      throw new SQLException("branch not begun: " + XaErrors.text(refused), refused);
    } catch (Throwable failed) {
      physical.discard();
      throw failed;
    }
  }

  /** Manages the pooled connection of one branch. */
  private final class PooledOwner implements XaBranch.ConnectionOwner {
    private final XaPool.Entry physical;
    private final Connection handle;

    private final EnlistedConnection enlisted;
    private boolean isFree;

    PooledOwner(XaPool.Entry physical, EnlistedConnection enlisted) {
      this.physical = physical;
      this.enlisted = enlisted;
      this.handle = enlisted.connection();
    }

    @Override
    public void free() {
      isFree = true;
      reuse(physical, enlisted);
    }

    @Override
    public boolean holds(BranchId id) throws SQLException {
      return XaStore.this.holds(id);
    }

    @Override
    public void drop() {
      physical.discard();
    }

    /** Closes the connection, except on H2, where that would roll back a prepared branch. */
    @Override
    public void leave() {
      try {
        if (handle.getMetaData().getDatabaseProductName().equals("H2")) {
          return;
        }
      } catch (Throwable broken) {
        // The connection is already broken, so closing it cannot harm the branch.
        physical.discard();
        return;
      }
      physical.discard();
    }

    /**
     * Ends the branch on another connection. If the original connection is broken, it is closed
     * first, because no other connection can end the branch while the server considers that one
     * alive.
     */
    @Override
    public Verdict finish(BranchId id, boolean commit, int attempt) {
      try {
        if (!isFree && !handle.isValid(XaPool.VALID_SECONDS_MAX)) {
          physical.discard();
        }
      } catch (Throwable broken) {
        physical.discard();
      }
      return XaStore.this.finish(id, commit, new byte[0], attempt);
    }
  }

  @Override
  public <T> T withResource(XaCall<T> call) throws SQLException {
    XaPool.Entry physical = pool.borrow();
    try {
      if (physical.isMySql()) {
        try (Connection handle = physical.connection().getConnection()) {
          MySqlServer.requireWritable(handle);
        }
      }
      T result = call.withResource(physical.connection().getXAResource());
      pool.giveBack(physical);
      return result;
    } catch (XAException failed) {
      physical.discard();
      throw new SQLException(XaErrors.text(failed), failed);
    } catch (SQLException failed) {
      physical.discard();
      pool.discardIdle();
      throw failed;
    } catch (Throwable failed) {
      physical.discard();
      throw failed;
    }
  }

  @Override
  public void close() {
    pool.close();
  }
}
