package io.quorate.twopc;

import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.sql.SqlFailures;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;

/** A branch in PostgreSQL, on the connection that its work was done on. */
final class PostgresBranch implements Branch {
  private static final String ORIGIN = XactId.LIFE + ", " + ServerIdentity.START;
  private static final String NUMBER = "select pg_current_xact_id_if_assigned(), " + ORIGIN;

  /** A change of foreign tables alone assigns no number, and its commit matters all the same. */
  private static final String NEW_NUMBER = "select pg_current_xact_id(), " + ORIGIN;

  /** A change of rows holds a stronger lock on its table than reading or locking them. */
  private static final String WRITE_LOCKS =
      "select count(*) from pg_locks where pid = pg_backend_pid() and locktype in ('relation',"
          + " 'object') and mode not in ('AccessShareLock', 'RowShareLock')";

  private final PostgresStore store;
  private final BranchId id;
  private final String participant;
  private final EnlistedConnection pinned;

  /** None before the first write. */
  private XactId xact = XactId.NONE;

  private volatile Stage stage = Stage.WORKING;
  private final AtomicBoolean released = new AtomicBoolean();

  /** The error of a COMMIT whose result has to be read back. */
  private String commitError = "";

  private enum Stage {
    WORKING,
    /** It has written nothing, and waits for the others. */
    READ,

    /** PREPARE was sent: it may be prepared. */
    ASKED,
    /** Without a connection, and perhaps prepared. */
    LOST,
    /** It has ended, or another coordinator will end it. */
    OVER
  }

  PostgresBranch(PostgresStore store, BranchId id, String participant, EnlistedConnection pinned) {
    this.store = store;
    this.id = id;
    this.participant = participant;
    this.pinned = pinned;
  }

  @Override
  public BranchId id() {
    return id;
  }

  @Override
  public String participant() {
    return participant;
  }

  @Override
  public Connection connection() {
    return pinned.view();
  }

  @Override
  public boolean isKnownToHaveWritten() {
    return pinned.isKnownToHaveWritten();
  }

  @Override
  public EnlistedConnection enlistedConnection() {
    return pinned;
  }

  @Override
  public boolean isWorking() {
    return stage == Stage.WORKING;
  }

  /** The connection itself, for {@link LastResourceCommit}, which writes the decision on it. */
  Connection own() {
    return pinned.connection();
  }

  /**
   * {@inheritDoc}
   *
   * <p>A transaction gets its number with its first write. The query for it fails if a statement
   * has failed before, even if the application has ignored that.
   */
  @Override
  public boolean hasOnlyRead() throws SQLException {
    if (isNumbered() || stage == Stage.READ) {
      return stage == Stage.READ;
    }
    pinned.over();
    // Prepared: each connection parses and plans it once.
    try (PreparedStatement statement =
            pinned.connection().prepareStatement(isKnownToHaveWritten() ? NEW_NUMBER : NUMBER);
        ResultSet row = statement.executeQuery()) {
      row.next();
      String assigned = row.getString(1);
      xact =
          assigned == null
              ? XactId.NONE
              : new XactId(assigned, row.getString(2), server(ServerIdentity.start(row, 3)));
    }
    if (isNumbered()) {
      return false;
    }
    stage = Stage.READ;
    return true;
  }

  /** As {@link #hasOnlyRead}, for a branch that has got its number by locking rows. */
  boolean hasOnlyLocked() throws SQLException {
    if (pinned.commitOrder() == 2 && Statements.value(own(), WRITE_LOCKS).equals("0")) {
      stage = Stage.READ;
    }
    return stage == Stage.READ;
  }

  private String server(Instant start) throws SQLException {
    return store.servers().of(own(), start);
  }

  @Override
  public boolean needsRelease() {
    return stage == Stage.READ;
  }

  @Override
  public void release(boolean commit) {
    if (stage != Stage.READ || released.getAndSet(true)) {
      return;
    }
    if (!commit) {
      rollBackHere();
      return;
    }
    try {
      pinned.session().beforeCommit();
      own().commit();
      free();
    } catch (Throwable nothingIsLost) {
      rollBackHere();
    }
  }

  @Override
  public void detach() {
    if (stage == Stage.ASKED) {
      stage = Stage.LOST;
      pinned.giveBack();
    }
  }

  private boolean isNumbered() {
    return !xact.number().isEmpty();
  }

  private void free() {
    stage = Stage.OVER;
    pinned.giveBack();
  }

  private void lose(Stage next) {
    stage = next;
    pinned.discard();
  }

  /**
   * {@inheritDoc}
   *
   * <p>In a transaction that has failed, PREPARE is a rollback that reports success. The query sent
   * before it in the same message fails then, and the server skips the PREPARE. Where the answer is
   * lost, so may be the number: what is prepared after the rollback is found by a sweep.
   */
  @Override
  public Verdict prepare() {
    switch (stage) {
      case WORKING -> {}
      case READ -> {
        return NOTHING;
      }
      case ASKED -> {
        return new Verdict.Ok(evidence());
      }
      case LOST -> {
        return isNumbered()
            ? store.prove(id, evidence())
            : new Verdict.No("its connection was lost");
      }
      case OVER -> {
        return new Verdict.No("it was rolled back");
      }
    }
    try {
      if (!isKnownToHaveWritten() && hasOnlyRead()) {
        return NOTHING;
      }
      pinned.over();
      pinned.session().beforeCommit();
      stage = Stage.ASKED;
      return sendPrepare();
    } catch (Throwable failed) {
      if (!(failed instanceof SQLException reported) || Statements.isNoAnswer(reported)) {
        lose(Stage.LOST);
        return new Verdict.Unknown(failed.toString());
      }
      rollBackHere();
      return new Verdict.No(String.valueOf(failed.getMessage()));
    }
  }

  private Verdict sendPrepare() throws SQLException {
    String prepare = "prepare transaction '" + id.gid() + "'";
    if (isNumbered()) {
      // Fails as a query does, but needs no plan; PREPARE would check the constraints anyway.
      Statements.execute(own(), "set constraints all immediate; " + prepare);
      own().setAutoCommit(true);
      xact = xact.onDisk();
      return new Verdict.Ok(evidence());
    }
    String server = store.servers().remembered(own());
    try (Statement statement = own().createStatement()) {
      boolean unused =
          statement.execute(
              "select pg_current_xact_id()"
                  + (server == null ? ", pg_backend_pid(), " + ServerIdentity.START : "")
                  + "; "
                  + prepare);
      own().setAutoCommit(true);
      try (ResultSet row = statement.getResultSet()) {
        row.next();
        if (server == null) {
          server = server(ServerIdentity.start(row, 3));
          store.servers().remember(own(), row.getInt(2), server);
        }
        xact = new XactId(row.getString(1), "", server);
      }
    }
    return new Verdict.Ok(evidence());
  }

  /**
   * Whether the error of a COMMIT is that of a constraint or a trigger; any other may be a
   * pooler's.
   */
  private static boolean isRefusal(SQLException failed) {
    return SqlFailures.commitWasRefused(failed)
        || String.valueOf(failed.getSQLState()).matches("(22|P0).*");
  }

  @Override
  public Verdict commit(int attempt) {
    return finish(true, attempt);
  }

  @Override
  public Verdict rollback(int attempt) {
    return switch (stage) {
      case OVER -> NOTHING;
      case READ -> {
        release(false);
        yield NOTHING;
      }
      case WORKING -> {
        rollBackHere();
        yield NOTHING;
      }
      case ASKED, LOST -> finish(false, attempt);
    };
  }

  /**
   * Without a connection there is nothing to do: the server rolls back when it detects the loss.
   */
  private void rollBackHere() {
    pinned.over();
    try {
      pinned.session().beforeRollback();
      pinned.connection().rollback();
      free();
    } catch (Throwable gone) {
      lose(Stage.OVER);
    }
  }

  private Verdict finish(boolean commit, int attempt) {
    if (stage == Stage.ASKED) {
      try {
        Verdict verdict = store.finish(pinned.connection(), id, commit, xact);
        pinned.giveBack();
        stage = Stage.LOST;
        return verdict;
      } catch (Throwable gone) {
        lose(Stage.LOST);
      }
    }
    return store.finish(id, commit, evidence(), attempt);
  }

  @Override
  public Verdict commitDirectly() {
    pinned.over();
    try {
      if (hasOnlyRead()) {
        return NOTHING;
      }
      pinned.session().beforeCommit();
    } catch (Throwable beforeTheCommit) {
      rollBackHere();
      return new Verdict.No(String.valueOf(beforeTheCommit.getMessage()));
    }
    try {
      pinned.connection().commit();
      free();
      return NOTHING;
    } catch (Throwable failed) {
      if (failed instanceof SQLException reported && isRefusal(reported)) {
        rollBackHere();
        return new Verdict.No(String.valueOf(failed.getMessage()));
      }
      commitError = ": " + failed.getMessage();
      lose(Stage.OVER);
      return new Verdict.Unknown(failed.toString());
    }
  }

  @Override
  public Verdict readBack() {
    Verdict fate = store.readBack(evidence());
    return fate instanceof Verdict.No(String reason) ? new Verdict.No(reason + commitError) : fate;
  }

  @Override
  public byte[] evidence() {
    return xact.encode();
  }

  @Override
  public void abandon() {
    pinned.cancel();
    pinned.discard();
  }

  @Override
  public void leave() {
    if (stage == Stage.WORKING
        || stage == Stage.ASKED
        || (stage == Stage.READ && !released.getAndSet(true))) {
      lose(Stage.OVER);
    }
  }
}
