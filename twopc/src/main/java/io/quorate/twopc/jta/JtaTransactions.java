package io.quorate.twopc.jta;

import static java.util.Objects.requireNonNull;

import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseCoordinator;
import io.quorate.twopc.TwoPhaseTransaction;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.UserTransaction;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A Jakarta Transactions 2.0 (JTA) adapter for a {@link TwoPhaseCoordinator}, which serves as
 * transaction manager, user transaction and synchronization registry. Instances are thread-safe,
 * and a transaction is bound to the thread that began or resumed it.
 *
 * <p>{@link #commit} returns normally if the decision is to commit, even if an unavailable
 * participant will commit only later. Otherwise it throws one of these exceptions:
 *
 * <ul>
 *   <li>{@link RollbackException} if everything was rolled back;
 *   <li>{@link HeuristicMixedException} if a participant contradicted the decision;
 *   <li>{@link jakarta.transaction.HeuristicRollbackException}, which only the Jakarta interfaces
 *       declare, if all participants rolled back on their own;
 *   <li>{@link SystemException} if the outcome is not yet known, in which case the coordinator
 *       continues in the background.
 * </ul>
 *
 * <p>Resources that the application enlists itself are recovered through the coordinator's {@link
 * Participant#xa} and {@link Participant#resource} participants, so there must be one for each such
 * database or broker.
 */
public final class JtaTransactions
    implements TransactionManager, UserTransaction, TransactionSynchronizationRegistry {

  private static final int SECONDS_MAX = 86_400;

  /** The current transaction and timeout of one thread. */
  private static final class ThreadState {
    private @Nullable JtaTransaction tx;
    private @Nullable Duration timeout;
  }

  private final TwoPhaseCoordinator coordinator;

  /** Thread-local, because JTA associates each transaction with a thread. */
  private final ThreadLocal<ThreadState> threadState = ThreadLocal.withInitial(ThreadState::new);

  private JtaTransactions(TwoPhaseCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  /**
   * Creates an adapter for a coordinator. The caller remains responsible for closing the
   * coordinator.
   */
  public static JtaTransactions of(TwoPhaseCoordinator coordinator) {
    return new JtaTransactions(requireNonNull(coordinator, "coordinator"));
  }

  /**
   * Returns a data source whose connections join the calling thread's transaction, and are ordinary
   * connections if the thread has none. Pass it to code that works with a plain {@code DataSource}.
   * For a {@link Participant#resource}, every request for a connection fails.
   */
  public DataSource dataSource(Participant participant) {
    return new JtaDataSource(this, requireNonNull(participant, "participant"));
  }

  /** Returns the current thread's transaction, or {@code null} if it has none or it has ended. */
  @Nullable JtaTransaction open() {
    JtaTransaction tx = threadState.get().tx;
    return tx == null || tx.isOver() ? null : tx;
  }

  private JtaTransaction require() {
    JtaTransaction tx = threadState.get().tx;
    if (tx == null) {
      throw new IllegalStateException("this thread has no transaction; call begin() first");
    }
    return tx;
  }

  @Override
  public void begin() throws NotSupportedException, SystemException {
    if (open() != null) {
      throw new NotSupportedException(
          "this thread has a transaction already, and nesting is not supported; commit,"
              + " roll back or suspend it first");
    }
    ThreadState state = threadState.get();
    TwoPhaseTransaction tx;
    try {
      tx = state.timeout == null ? coordinator.begin() : coordinator.begin(state.timeout);
    } catch (IllegalStateException stopped) {
      throw JtaTransaction.failure(String.valueOf(stopped.getMessage()), stopped);
    }
    state.tx = new JtaTransaction(tx, state.tx);
  }

  @Override
  public void commit() throws RollbackException, HeuristicMixedException, SystemException {
    JtaTransaction tx = require();
    try {
      tx.commit();
    } finally {
      dissociate(tx);
    }
  }

  @Override
  public void rollback() {
    JtaTransaction tx = require();
    try {
      tx.rollback();
    } finally {
      dissociate(tx);
    }
  }

  /**
   * Dissociates an ended transaction from the thread. If a synchronization has begun another one
   * and left it open, that one stays associated.
   */
  private void dissociate(JtaTransaction ended) {
    if (ended.equals(threadState.get().tx) || open() == null) {
      threadState.get().tx = ended.successor();
    }
  }

  @Override
  public void setRollbackOnly() {
    require().setRollbackOnly();
  }

  @Override
  public int getStatus() {
    JtaTransaction tx = threadState.get().tx;
    return tx == null ? Status.STATUS_NO_TRANSACTION : tx.getStatus();
  }

  /**
   * {@inheritDoc}
   *
   * @param seconds the timeout of transactions that this thread begins later, at most one day; 0
   *     restores the coordinator's default
   */
  @Override
  public void setTransactionTimeout(int seconds) throws SystemException {
    if (seconds < 0 || seconds > SECONDS_MAX) {
      throw new SystemException("seconds: " + seconds + " (expected: 0.." + SECONDS_MAX + ")");
    }
    threadState.get().timeout = seconds == 0 ? null : Duration.ofSeconds(seconds);
  }

  @Override
  public @Nullable Transaction getTransaction() {
    return threadState.get().tx;
  }

  @Override
  public @Nullable Transaction suspend() {
    ThreadState state = threadState.get();
    JtaTransaction tx = state.tx;
    state.tx = null;
    return tx;
  }

  @Override
  public void resume(Transaction suspended) throws InvalidTransactionException {
    if (!(suspended instanceof JtaTransaction tx) || (tx.isOver() && !tx.isCompleting())) {
      throw new InvalidTransactionException(
          suspended
              + " cannot be resumed: it has ended, or belongs to another transaction manager");
    }
    if (open() != null) {
      throw new IllegalStateException(
          "this thread has a transaction already; commit, roll back or suspend it"
              + " before calling resume()");
    }
    threadState.get().tx = tx;
  }

  @Override
  public @Nullable Object getTransactionKey() {
    JtaTransaction tx = threadState.get().tx;
    return tx == null ? null : tx.key();
  }

  @Override
  public void putResource(Object key, Object value) {
    require().resources().put(requireNonNull(key, "key"), value);
  }

  @Override
  public @Nullable Object getResource(Object key) {
    return require().resources().get(requireNonNull(key, "key"));
  }

  @Override
  public void registerInterposedSynchronization(Synchronization synchronization) {
    require().interpose(synchronization);
  }

  @Override
  public int getTransactionStatus() {
    return getStatus();
  }

  @Override
  public boolean getRollbackOnly() {
    return require().getStatus() == Status.STATUS_MARKED_ROLLBACK;
  }
}
