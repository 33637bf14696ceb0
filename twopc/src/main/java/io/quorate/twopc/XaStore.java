package io.quorate.twopc;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/**
 * A database with an XA driver. Keeps up to {@value #IDLE_MAX} idle connections; one that has been
 * idle for a while is tested before it is used.
 */
final class XaStore implements ResourceManager {
  private static final int IDLE_MAX = 32;
  private static final long UNASKED_NANOS = Duration.ofMillis(500).toNanos();
  private static final int VALID_SECONDS_MAX = 5;

  private record Idle(XAConnection connection, long sinceNanos) {}

  private final XADataSource source;
  private final Ticker ticker = Ticker.system();
  private final ConcurrentLinkedDeque<Idle> idle = new ConcurrentLinkedDeque<>();
  private final AtomicInteger idles = new AtomicInteger();
  private volatile boolean closed;

  XaStore(XADataSource source) {
    this.source = source;
  }

  private XAConnection borrow() throws SQLException {
    for (Idle next = idle.pollLast(); next != null; next = idle.pollLast()) {
      idles.decrementAndGet();
      if (ticker.nanos() - next.sinceNanos() < UNASKED_NANOS || works(next.connection())) {
        return next.connection();
      }
      discard(next.connection());
    }
    return source.getXAConnection();
  }

  private static boolean works(XAConnection connection) {
    try (Connection handle = connection.getConnection()) {
      return handle.isValid(VALID_SECONDS_MAX);
    } catch (Throwable broken) {
      return false;
    }
  }

  private void giveBack(XAConnection connection) {
    if (closed || idles.get() >= IDLE_MAX) {
      discard(connection);
      return;
    }
    idles.incrementAndGet();
    idle.add(new Idle(connection, ticker.nanos()));
  }

  private static void discard(XAConnection connection) {
    try {
      connection.close();
    } catch (Throwable gone) {
      // Closed or broken, it is not used again.
      return;
    }
  }

  @Override
  public Connection connection() throws SQLException {
    XAConnection physical = borrow();
    try {
      Connection handle = physical.getConnection();
      handle.setAutoCommit(true);
      return EnlistedConnection.outside(handle, used -> reuse(physical, used));
    } catch (Throwable failed) {
      discard(physical);
      throw failed;
    }
  }

  /** Keeps a connection for the next transaction, if its session can be made what it was. */
  private void reuse(XAConnection physical, EnlistedConnection used) {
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
      giveBack(physical);
    } else {
      discard(physical);
    }
  }

  @Override
  public Branch begin(BranchId id, String participant) throws SQLException {
    XAConnection physical = borrow();
    try {
      Connection handle = physical.getConnection();
      Xid xid = id.xid();
      XAResource resource = physical.getXAResource();
      resource.start(xid, XAResource.TMNOFLAGS);
      EnlistedConnection pinned = EnlistedConnection.of(handle);
      return new XaBranch(id, xid, participant, resource, new Home(physical, pinned), pinned);
    } catch (XAException refused) {
      discard(physical);
      throw new SQLException("branch not begun: " + XaAnswers.text(refused), refused);
    } catch (Throwable failed) {
      discard(physical);
      throw failed;
    }
  }

  /** The connection one branch is bound to. */
  private final class Home implements XaBranch.Home {
    private final XAConnection physical;
    private final Connection handle;

    private final EnlistedConnection pinned;
    private boolean isFree;

    Home(XAConnection physical, EnlistedConnection pinned) {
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
      discard(physical);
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
        discard(physical);
        return;
      }
      discard(physical);
    }

    /** While a server considers the connection alive, no other connection can end the branch. */
    @Override
    public Verdict finish(BranchId id, boolean commit, int attempt) {
      try {
        if (!isFree && !handle.isValid(VALID_SECONDS_MAX)) {
          discard(physical);
        }
      } catch (Throwable broken) {
        discard(physical);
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
    XAConnection physical = borrow();
    try {
      T answer = question.ask(physical.getXAResource());
      giveBack(physical);
      return answer;
    } catch (XAException failed) {
      discard(physical);
      throw new SQLException(XaAnswers.text(failed), failed);
    } catch (Throwable failed) {
      discard(physical);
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
    closed = true;
    for (Idle next = idle.poll(); next != null; next = idle.poll()) {
      discard(next.connection());
    }
  }
}
