package io.quorate.spring.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Determines whether a Spring transaction can still be joined.
 *
 * <p>Spring's own state is not sufficient: during the callbacks after a commit, the transaction
 * still looks active and its connection is still bound, but no commit follows, so a start that
 * joined it could be lost. A connection can also be bound without a transaction. This class
 * therefore listens to the transaction managers.
 */
public final class SpringTransactions implements BeanPostProcessor, PriorityOrdered {
  private static final ThreadLocal<Map<ConnectionHolder, Progress>> OWNERS =
      ThreadLocal.withInitial(WeakHashMap::new);

  private static final TransactionExecutionListener LISTENER =
      new TransactionExecutionListener() {
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
          if (failure == null
              && transaction.isNewTransaction()
              && TransactionSynchronizationManager.isSynchronizationActive()) {
            Progress progress = new Progress();
            TransactionSynchronizationManager.registerSynchronization(progress);
            boundHolders().forEach(holder -> OWNERS.get().putIfAbsent(holder, progress));
          }
        }
      };

  /** Records the end of one transaction before any of the application's callbacks run. */
  private static final class Progress implements TransactionSynchronization, PriorityOrdered {
    final List<TransactionSynchronization> followers = new ArrayList<>();
    boolean hasEnded;

    @Override
    public void savepoint(Object savepoint) {
      followers.forEach(each -> each.savepoint(savepoint));
    }

    @Override
    public void savepointRollback(Object savepoint) {
      followers.forEach(each -> each.savepointRollback(savepoint));
    }

    @Override
    public void afterCommit() {
      hasEnded = true;
      followers.forEach(TransactionSynchronization::afterCommit);
    }

    @Override
    public void afterCompletion(int status) {
      hasEnded = true;
      followers.forEach(each -> each.afterCompletion(status));
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof AbstractPlatformTransactionManager manager
        && !manager.getTransactionExecutionListeners().contains(LISTENER)) {
      var listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
      listeners.addFirst(LISTENER);
      manager.setTransactionExecutionListeners(listeners);
    }
    return bean;
  }

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  /**
   * Returns whether the caller is in a transaction that has yet to commit or roll back.
   *
   * @throws IllegalStateException if that cannot be known
   */
  public static boolean isOpen() {
    if (!TransactionSynchronizationManager.isActualTransactionActive()
        || !TransactionSynchronizationManager.isSynchronizationActive()) {
      return false;
    }
    Progress innermost = innermost();
    if (innermost != null) {
      return !innermost.hasEnded;
    }
    if (!isInCompletionCallback()) {
      return true;
    }
    // A @Transactional method that a listener calls takes part in the finished transaction.
    if (boundHolders().map(OWNERS.get()::get).anyMatch(owner -> owner != null && owner.hasEnded)) {
      return false;
    }
    throw new IllegalStateException(
        "the current transaction may have ended already; declare the transaction"
            + " manager as a bean, or make this call outside the transaction's callbacks");
  }

  /** Returns the connection of an open transaction on one of the data sources. Do not close it. */
  public static Connection connection(List<DataSource> candidates, String purpose)
      throws SQLException {
    for (DataSource dataSource : candidates) {
      if (TransactionSynchronizationManager.getResource(dataSource)
          instanceof ConnectionHolder holder) {
        Progress owner = OWNERS.get().get(holder);
        boolean willCommit = owner == null ? innermost() == null : !owner.hasEnded;
        if (willCommit && !holder.getConnection().getAutoCommit()) {
          return holder.getConnection();
        }
      }
    }
    throw new IllegalStateException(
        purpose
            + ": the current transaction does not cover the primary DataSource, or the one"
            + " chosen instead; use a transaction of that DataSource's"
            + " JdbcTransactionManager or JpaTransactionManager");
  }

  /**
   * Returns the mutable list of callbacks of an open transaction on one of the data sources.
   * Spring's own registration would attach a callback to the innermost transaction, which may be on
   * another database.
   */
  static Optional<List<TransactionSynchronization>> callbacks(List<DataSource> candidates) {
    return candidates.stream()
        .map(TransactionSynchronizationManager::getResource)
        .filter(ConnectionHolder.class::isInstance)
        .map(OWNERS.get()::get)
        .filter(owner -> owner != null && !owner.hasEnded)
        .findFirst()
        .map(owner -> owner.followers);
  }

  private static @Nullable Progress innermost() {
    if (TransactionSynchronizationManager.isSynchronizationActive()) {
      for (TransactionSynchronization each :
          TransactionSynchronizationManager.getSynchronizations()) {
        if (each instanceof Progress progress) {
          return progress;
        }
      }
    }
    return null;
  }

  private static Stream<ConnectionHolder> boundHolders() {
    return TransactionSynchronizationManager.getResourceMap().values().stream()
        .filter(ConnectionHolder.class::isInstance)
        .map(ConnectionHolder.class::cast);
  }

  private static boolean isInCompletionCallback() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(frame ->
                frame.getClassName().equals(TransactionSynchronizationUtils.class.getName())
                    && frame.getMethodName().startsWith("invokeAfter")));
  }
}
