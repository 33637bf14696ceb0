package io.quorate.twopc;

import io.quorate.core.tx.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The part of a distributed transaction that runs in one database, in the process that holds its
 * connection. The branch releases the connection when it ends. Only one thread at a time may use
 * it, except for {@link #abandon} and {@link #release}.
 */
interface Branch {
  /** Success with an empty result: the branch has ended, or it votes read-only. */
  Verdict.Ok NOTHING = new Verdict.Ok(new byte[0]);

  BranchId id();

  /** Returns the participant's name as stored in the log. */
  String participant();

  /**
   * Returns the connection for the application's statements.
   *
   * @throws SQLException if the application enlisted the resource itself
   */
  Connection connection() throws SQLException;

  /** Returns the managed connection, or {@code null} if the application enlisted the resource. */
  @Nullable EnlistedConnection enlistedConnection();

  /** Returns whether the branch is still active, that is, it has neither voted nor ended. */
  boolean isActive();

  /**
   * Returns whether the branch is read-only. A read-only branch skips both phases, but keeps its
   * locks until {@link #release}.
   *
   * @return false if it has written, or if the participant cannot determine that
   * @throws SQLException if the branch can no longer commit, for example after a failed statement
   */
  default boolean hasOnlyRead() throws SQLException {
    return false;
  }

  /** Ends a read-only branch, and does nothing for any other. Idempotent and thread-safe. */
  default void release(boolean commit) {}

  /** Returns whether {@link #release} may have to call the database. */
  default boolean needsRelease() {
    return false;
  }

  /**
   * Returns a prepared branch's connection to its pool, if another connection can end the branch.
   */
  default void detach() {}

  /**
   * Returns true if a write has been observed, without querying the database. False does not imply
   * that the branch is read-only.
   */
  default boolean isKnownToHaveWritten() {
    return false;
  }

  /**
   * Runs the first phase.
   *
   * @return the branch's vote; {@link #NOTHING} if it is read-only
   */
  Verdict prepare();

  /** Returns whether the branch, which must be prepared, is listed by no registered participant. */
  default boolean wouldBeMissedByRecovery() {
    return false;
  }

  /** Commits the prepared branch. */
  Verdict commit(int attempt);

  /** Rolls the branch back, whether or not it is prepared. */
  Verdict rollback(int attempt);

  /** Commits without preparing. If the outcome is unknown, {@link #readBack} may determine it. */
  Verdict commitOnePhase();

  /**
   * Queries the database for the outcome of {@link #commitOnePhase}. Returns Ok if it committed, No
   * if it did not, Conflict if that can no longer be determined, and otherwise a verdict to retry
   * on.
   */
  Verdict readBack();

  /**
   * Returns the data with which any process can look up the state of this branch, such as an
   * encoded {@link XactId}. It is empty if no such lookup is possible.
   */
  byte[] evidence();

  /**
   * Closes the connection while the application may still be using it, so that the database rolls
   * back. Any thread may call this, but only before a prepare, commit or rollback.
   */
  void abandon();

  /** Gives up the connection and leaves the branch to recovery, possibly by another coordinator. */
  void leave();
}
