package io.quorate.twopc;

import io.quorate.core.internal.tx.MySqlServer;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/** A database with an XA driver. */
final class XaStore implements ResourceManager {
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

  /** Keeps a connection for the next transaction, if its session can be made what it was. */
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
      EnlistedConnection pinned = EnlistedConnection.start(handle, resource, xid);
      return new XaBranch(id, xid, participant, resource, new Home(physical, pinned), pinned);
    } catch (XAException refused) {
      physical.discard();
      throw new SQLException("branch not begun: " + XaAnswers.text(refused), refused);
    } catch (Throwable failed) {
      physical.discard();
      throw failed;
    }
  }

  /** The connection one branch is bound to. */
  private final class Home implements XaBranch.Home {
    private final XaPool.Entry physical;
    private final Connection handle;

    private final EnlistedConnection pinned;
    private boolean isFree;

    Home(XaPool.Entry physical, EnlistedConnection pinned) {
      this.physical = physical;
      this.pinned = pinned;
      this.handle = pinned.connection();
    }

    @Override
    public void free() {
      isFree = true;
      reuse(physical, pinned);
    }

    @Override
    public boolean holds(BranchId id) throws SQLException {
      return XaStore.this.holds(id);
    }

    @Override
    public void drop() {
      physical.discard();
    }

    /** H2 rolls a prepared branch back when its connection is closed, so it stays open there. */
    @Override
    public void leave() {
      try {
        if (handle.getMetaData().getDatabaseProductName().equals("H2")) {
          return;
        }
      } catch (Throwable broken) {
        // Closing it loses nothing more.
        physical.discard();
        return;
      }
      physical.discard();
    }

    /** While a server considers the connection alive, no other connection can end the branch. */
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

  boolean holds(BranchId id) throws SQLException {
    return ask(resource -> XaAnswers.holds(resource, id));
  }

  private interface Question<T> {
    T ask(XAResource resource) throws XAException;
  }

  private <T> T ask(Question<T> question) throws SQLException {
    XaPool.Entry physical = pool.borrow();
    try {
      if (physical.isMySql()) {
        try (Connection handle = physical.connection().getConnection()) {
          MySqlServer.requireWritable(handle);
        }
      }
      T answer = question.ask(physical.connection().getXAResource());
      pool.giveBack(physical);
      return answer;
    } catch (XAException failed) {
      physical.discard();
      throw new SQLException(XaAnswers.text(failed), failed);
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
  public Verdict finish(BranchId id, boolean commit, byte[] held, int attempt) {
    try {
      return ask(resource -> XaAnswers.finish(resource, id, commit, attempt));
    } catch (Throwable away) {
      return new Verdict.Unknown(String.valueOf(away.getMessage()));
    }
  }

  @Override
  public Verdict prove(BranchId id, byte[] evidence) {
    return new Verdict.Unknown("an XA resource cannot rule out a late prepare of this branch");
  }

  @Override
  public Verdict readBack(byte[] evidence) {
    return new Verdict.Unknown("an XA resource cannot report the result of a one-phase commit");
  }

  @Override
  public List<Prepared> prepared() throws SQLException {
    return ask(
        resource -> {
          List<Prepared> found = new ArrayList<>();
          for (Xid xid : resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN)) {
            @Nullable BranchId id = BranchId.of(xid);
            found.add(new Prepared(id == null ? text(xid) : id.gid(), id, null));
          }
          return found;
        });
  }

  private static String text(Xid xid) {
    var hex = java.util.HexFormat.of();
    return "%x:%s:%s"
        .formatted(
            xid.getFormatId(),
            hex.formatHex(xid.getGlobalTransactionId()),
            hex.formatHex(xid.getBranchQualifier()));
  }

  @Override
  public void close() {
    pool.close();
  }
}
