package io.quorate.tcc;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import java.sql.Connection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The context of one call to a {@link Resource}: identifiers, the idempotency key, the response of
 * the try phase and the database connection. Valid only during the call.
 *
 * @param <R> the type that {@link Resource#reserve} returns
 */
public final class TccCall<R> {
  private final BranchRef branch;
  private final String key;
  private final @Nullable R held;
  private final @Nullable Connection connection;

  TccCall(BranchRef branch, @Nullable R held, @Nullable Connection connection) {
    this.branch = branch;
    this.key = Attempt.key(branch, Phase.TRY);
    this.held = held;
    this.connection = connection;
  }

  /** Returns the id of the transaction. */
  public TxId tx() {
    return branch.tx();
  }

  /** Returns the full reference to this call, to be passed on to downstream services. */
  public BranchRef branch() {
    return branch;
  }

  /**
   * Returns the idempotency key of the reservation, which is the same in {@code reserve}, {@code
   * confirm} and {@code cancel}, across attempts and across coordinators.
   */
  public String key() {
    return key;
  }

  /**
   * Returns the response of {@code reserve}. It is empty within {@code reserve} itself, and in a
   * {@code cancel} if the response is unknown, in which case the reservation may or may not have
   * been made.
   */
  public Optional<R> held() {
    return Optional.ofNullable(held);
  }

  /**
   * Returns the connection on which the barrier row is written. Changes made on it commit together
   * with that row. The caller must not commit, roll back or close it.
   *
   * @throws IllegalStateException if the participant has no database or uses {@link
   *     TryMode#EXTERNAL}
   */
  public Connection connection() {
    if (connection == null) {
      throw new IllegalStateException(
          "branch %s has no connection; only a database participant in the mode %s has one"
              .formatted(branch.branch(), TryMode.TRANSACTIONAL));
    }
    return connection;
  }
}
