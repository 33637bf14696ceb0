package io.quorate.twopc;

import io.quorate.core.tx.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A kind of participant. Safe for use by many threads. */
interface ResourceManager {

  /** A prepared transaction that a database holds; it may belong to another program. */
  record Prepared(String globalId, @Nullable BranchId id, @Nullable Instant since) {}

  /** A connection outside of any transaction of a coordinator. */
  Connection connection() throws SQLException;

  /** Begins a branch on a connection of its own. */
  Branch begin(BranchId id, String participant) throws SQLException;

  /**
   * Ends a prepared branch, from any connection. Error codes are not relied on: the result is what
   * the database holds afterwards.
   *
   * @param held the answer of the branch's prepare; empty where that is not known
   * @param attempt 1 for the first
   */
  Verdict finish(BranchId id, boolean commit, byte[] held, int attempt);

  /**
   * Whether a branch that has not been ended yet is prepared, by its evidence: Ok with the answer
   * of its prepare, or No. After {@link Verdict.No} it never will be prepared; where necessary,
   * this method makes sure of that.
   */
  Verdict prove(BranchId id, byte[] evidence);

  /** The result of a commit without a first phase, read back by the branch's evidence. */
  Verdict readBack(byte[] evidence);

  /** All branches that are prepared. */
  List<Prepared> prepared() throws SQLException;

  /** Closes idle connections. */
  void close();
}
