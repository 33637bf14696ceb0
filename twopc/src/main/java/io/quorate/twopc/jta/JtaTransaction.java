package io.quorate.twopc.jta;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.call.Causes;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseTransaction;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adapts a {@link TwoPhaseTransaction} to JTA. Only one thread at a time may use it. */
final class JtaTransaction implements Transaction {
  private static final Logger LOGGER = LoggerFactory.getLogger(JtaTransactions.class);

  private final TwoPhaseTransaction tx;
  private final List<Synchronization> synchronizations = new ArrayList<>(0);

  /**
   * Interposed synchronizations: called last before the commit, and first after it; used by caches
   * and persistence contexts.
   */
  private final List<Synchronization> interposed = new ArrayList<>(0);

  private @Nullable Map<Object, @Nullable Object> resources;

  /** Whether {@code afterCompletion} is being called. */
  private volatile boolean completing;

  private volatile int status = Status.STATUS_ACTIVE;

  /** The transaction in whose {@code afterCompletion} this one began. */
  private final @Nullable JtaTransaction outer;

  JtaTransaction(TwoPhaseTransaction tx, @Nullable JtaTransaction before) {
    this.tx = tx;
    this.outer = before != null && before.completing ? before : null;
  }

  /** Returns the transaction to associate with the thread after this one ends, if any. */
  @Nullable JtaTransaction successor() {
    return outer != null && outer.completing ? outer : null;
  }

  Object key() {
    return tx.id();
  }

  Map<Object, @Nullable Object> resources() {
    if (resources == null) {
      resources = new HashMap<>();
    }
    return resources;
  }

  boolean isCompleting() {
    return completing;
  }

  boolean isOver() {
    return switch (status) {
      case Status.STATUS_COMMITTED, Status.STATUS_ROLLEDBACK, Status.STATUS_UNKNOWN -> true;
      default -> false;
    };
  }

  @Override
  public int getStatus() {
    int now = status;
    return now == Status.STATUS_ACTIVE && tx.isRollbackOnly() ? Status.STATUS_MARKED_ROLLBACK : now;
  }

  private void requireActive() {
    if (status != Status.STATUS_ACTIVE) {
      throw new IllegalStateException(
          "transaction %s is no longer active: its jakarta.transaction.Status is %d"
              .formatted(tx.id(), status));
    }
  }

  private void requireCommittable() throws RollbackException {
    requireActive();
    if (tx.isRollbackOnly()) {
      throw new RollbackException("transaction %s can only be rolled back".formatted(tx.id()));
    }
  }

  Connection connection(Participant participant) throws SQLException {
    try {
      return tx.connection(participant);
    } catch (IllegalStateException over) {
      throw new SQLException(over.getMessage(), "25000", over);
    }
  }

  @Override
  public boolean enlistResource(XAResource resource) throws RollbackException, SystemException {
    requireCommittable();
    try {
      tx.enlist(resource);
      return true;
    } catch (XAException refused) {
      throw failure("could not enlist the resource, XA error " + refused.errorCode, refused);
    }
  }

  @Override
  public boolean delistResource(XAResource resource, int flag) throws SystemException {
    requireActive();
    try {
      return tx.delist(resource, flag);
    } catch (XAException refused) {
      throw failure("could not delist the resource, XA error " + refused.errorCode, refused);
    }
  }

  @Override
  public void registerSynchronization(Synchronization synchronization) throws RollbackException {
    requireCommittable();
    synchronizations.add(requireNonNull(synchronization, "synchronization"));
  }

  void interpose(Synchronization synchronization) {
    requireActive();
    interposed.add(requireNonNull(synchronization, "synchronization"));
  }

  @Override
  public void setRollbackOnly() {
    requireActive();
    tx.setRollbackOnly("marked by the application");
  }

  @Override
  public void commit() throws RollbackException, HeuristicMixedException, SystemException {
    requireActive();
    Throwable cause = beforeCompletion();
    status = Status.STATUS_COMMITTING;
    Outcome<TxId> outcome = tx.commit();
    boolean forward =
        outcome instanceof Outcome.Pending<TxId> open
            && open.direction() == Outcome.Direction.FORWARD;
    boolean backward =
        outcome instanceof Outcome.Pending<TxId> open
            && open.direction() == Outcome.Direction.BACKWARD;
    if (outcome instanceof Outcome.Done || forward) {
      ended(Status.STATUS_COMMITTED);
    } else if (outcome instanceof Outcome.Undone || backward) {
      ended(Status.STATUS_ROLLEDBACK);
      throw caused(new RollbackException(text(outcome)), cause);
    } else if (outcome instanceof Outcome.Hazard<TxId> hazard
        && hazard.facts().stream().allMatch(Causes::reportsNothingCommitted)) {
      ended(Status.STATUS_ROLLEDBACK);
      JtaTransaction.<RuntimeException>throwUndeclared(
          new HeuristicRollbackException(text(outcome)));
    } else {
      ended(Status.STATUS_UNKNOWN);
      if (outcome instanceof Outcome.Hazard) {
        throw new HeuristicMixedException(text(outcome));
      }
      throw failure(text(outcome), cause);
    }
  }

  /**
   * Throws a checked exception without declaring it. The JTA interfaces declare {@code
   * HeuristicRollbackException}, but adding it to {@link JtaTransactions#commit} would break source
   * compatibility.
   */
  @SuppressWarnings("unchecked") // The erased cast bypasses the compiler's exception check.
  private static <T extends Exception> void throwUndeclared(Exception thrown) throws T {
    throw (T) thrown;
  }

  private static String text(Outcome<TxId> outcome) {
    String id = "transaction " + outcome.id() + ": ";
    return switch (outcome) {
      case Outcome.Done<TxId> done -> id + "done";
      case Outcome.Undone<TxId> undone -> id + undone.why();
      case Outcome.Pending<TxId> open -> id + "outcome unknown, waiting for " + open.waitingFor();
      case Outcome.Parked<TxId> parked -> id + "waits for an operator: " + parked.why();
      case Outcome.Hazard<TxId> hazard -> id + String.join("; ", hazard.facts());
    };
  }

  /**
   * Calls the synchronizations, which may still write. If one throws, the transaction is rolled
   * back.
   */
  private @Nullable Throwable beforeCompletion() {
    try {
      // Iterate by index, because a callback may register more synchronizations of either kind.
      int nextOrdinary = 0;
      int nextInterposed = 0;
      while (!tx.isRollbackOnly()
          && nextOrdinary + nextInterposed < synchronizations.size() + interposed.size()) {
        Synchronization next =
            nextOrdinary < synchronizations.size()
                ? synchronizations.get(nextOrdinary++)
                : interposed.get(nextInterposed++);
        next.beforeCompletion();
      }
      return null;
    } catch (Throwable refused) {
      tx.setRollbackOnly(refused.toString());
      return refused;
    }
  }

  private void ended(int finalStatus) {
    status = finalStatus;
    completing = true;
    notifyAfterCompletion(interposed, finalStatus);
    notifyAfterCompletion(synchronizations, finalStatus);
    completing = false;
  }

  private void notifyAfterCompletion(List<Synchronization> all, int finalStatus) {
    for (Synchronization each : all) {
      try {
        each.afterCompletion(finalStatus);
      } catch (Throwable failed) {
        LOGGER.warn("synchronization failed after the end tx={}", tx.id(), failed);
      }
    }
  }

  @Override
  public void rollback() {
    requireActive();
    status = Status.STATUS_ROLLING_BACK;
    int result = Status.STATUS_UNKNOWN;
    try {
      tx.rollback("rolled back by the application");
      result = Status.STATUS_ROLLEDBACK;
    } finally {
      ended(result);
    }
  }

  private static <T extends Exception> T caused(T exception, @Nullable Throwable cause) {
    if (cause != null) {
      exception.initCause(cause);
    }
    return exception;
  }

  static SystemException failure(String message, @Nullable Throwable cause) {
    return caused(new SystemException(message), cause);
  }

  @Override
  public String toString() {
    return "transaction " + tx.id();
  }
}
