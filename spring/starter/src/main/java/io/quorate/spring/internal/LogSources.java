package io.quorate.spring.internal;

import io.quorate.core.tx.log.LogUnavailableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/** The application's data sources that concern the transaction log, looked up on first use. */
public final class LogSources {
  private final Supplier<List<DataSource>> joinable;
  private final ObjectProvider<DataSource> qualified;
  private final BeanFactory beans;

  public LogSources(ObjectProvider<DataSource> qualified, BeanFactory beans) {
    this.qualified = qualified;
    this.beans = beans;
    joinable =
        SingletonSupplier.of(() ->
            Stream.of(
                    qualified.getIfAvailable(),
                    beans.getBeanProvider(DataSource.class).getIfUnique())
                .filter(Objects::nonNull)
                .map(Databases::target)
                .toList());
  }

  /** Returns the data source of the log's database. */
  public DataSource chosen() {
    DataSource own = qualified.getIfAvailable();
    return own == null
        ? Databases.primary(beans, "mark that of the transaction log with @LogDataSource")
        : Databases.target(own);
  }

  /** Returns the connection of the caller's transaction, for a start or a signal. */
  public Connection join(String id) {
    try {
      return SpringTransactions.connection(joinable.get(), "saga " + id);
    } catch (SQLException failed) {
      throw new LogUnavailableException("saga " + id + ": " + failed.getMessage(), failed);
    }
  }

  /** Returns whether there is no data source, as in a test slice. */
  public boolean isEmpty() {
    return joinable.get().isEmpty();
  }

  /** Returns whether a start or a signal has to {@link #join} a transaction. */
  public boolean isInTransaction() {
    return SpringTransactions.callbacks(joinable.get()).isPresent() || SpringTransactions.isOpen();
  }

  /** Adds a callback to the joined transaction. */
  public void register(TransactionSynchronization callback) {
    SpringTransactions.callbacks(joinable.get())
        .ifPresentOrElse(
            all -> all.add(callback),
            () -> TransactionSynchronizationManager.registerSynchronization(callback));
  }

  /** Returns the callbacks of the joined transaction. */
  public List<TransactionSynchronization> callbacks() {
    return SpringTransactions.callbacks(joinable.get())
        .orElseGet(TransactionSynchronizationManager::getSynchronizations);
  }
}
