package io.quorate.twopc;

import io.quorate.core.tx.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The database-specific operations of a participant. Implementations are thread-safe. */
interface ResourceManager {

  /** A prepared transaction that a database holds; it may belong to another program. */
  record Prepared(String globalId, @Nullable BranchId id, @Nullable Instant since) {}

  /** Returns a connection that is not part of a distributed transaction. */
  Connection connection() throws SQLException;

  /** Begins a branch on a connection of its own. */
  Branch begin(BranchId id, String participant) throws SQLException;

  /**
   * Commits or rolls back a prepared branch from any connection. After an error, the verdict is
   * based on the branch's state in the database, because error codes alone are unreliable.
   *
   * @param held the result of the branch's prepare, or an empty array if that is unknown
   * @param attempt the attempt number, starting at 1
   */
  Verdict finish(BranchId id, boolean commit, byte[] held, int attempt);

  /**
   * Recovers the vote of an unfinished branch from its {@link Branch#evidence}. Returns Ok, with
   * the result of the prepare, if the branch is prepared. Returns {@link Verdict.No} only if it is
   * not prepared and never can be, because a late prepare could commit a staged transaction that
   * recovery has aborted.
   */
  Verdict recoverVote(BranchId id, byte[] evidence);

  /** Looks up the outcome of a one-phase commit by the branch's {@link Branch#evidence}. */
  Verdict readBack(byte[] evidence);

  /** Lists all prepared transactions in the database. */
  List<Prepared> prepared() throws SQLException;

  /** Closes idle connections. */
  void close();
}
