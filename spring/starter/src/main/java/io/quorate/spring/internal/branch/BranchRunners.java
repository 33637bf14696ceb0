package io.quorate.spring.internal.branch;

import io.quorate.core.tx.barrier.Barrier;
import io.quorate.spring.internal.Databases;
import io.quorate.spring.internal.DsTransactions;
import io.quorate.spring.internal.SetupException;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ReflectionUtils;

/** The barrier of each transaction manager that a branch method names. Thread-safe. */
public final class BranchRunners implements AutoCloseable {
  private final Map<String, BranchRunner> runners = new ConcurrentHashMap<>();
  private final List<BarrierCleanup> cleanups = new CopyOnWriteArrayList<>();
  private final BeanFactory beans;
  private final Function<DataSource, Barrier> open;
  private final @Nullable Duration retention;

  /**
   * Creates the runners on demand.
   *
   * @param open opens the barrier of a database other than the primary one
   * @param retention {@code null} to keep all rows
   */
  public BranchRunners(
      BeanFactory beans, Function<DataSource, Barrier> open, @Nullable Duration retention) {
    this.beans = beans;
    this.open = open;
    this.retention = retention;
  }

  BranchRunner get(String manager) {
    return runners.computeIfAbsent(manager, this::create);
  }

  private BranchRunner create(String name) {
    PlatformTransactionManager manager = manager(name);
    DataSource dataSource =
        name.isEmpty()
            ? Databases.primary(
                beans, "name the transaction manager of each @Branch with @Transactional")
            : dataSourceOf(manager, name);
    DataSource primary = beans.getBeanProvider(DataSource.class).getIfUnique();
    Barrier barrier =
        primary != null && Databases.target(primary).equals(dataSource)
            ? beans.getBean(Barrier.class)
            : open.apply(dataSource);
    if (retention != null) {
      cleanups.add(new BarrierCleanup(barrier, dataSource, retention));
    }
    return new BranchRunner(
        barrier, dataSource, manager, new StoredResults(beans), new DsTransactions());
  }

  private PlatformTransactionManager manager(String name) {
    try {
      return name.isEmpty()
          ? beans.getBean(PlatformTransactionManager.class)
          : BeanFactoryAnnotationUtils.qualifiedBeanOfType(
              beans, PlatformTransactionManager.class, name);
    } catch (NoSuchBeanDefinitionException missing) {
      throw unusable(name, String.valueOf(missing.getMessage()));
    }
  }

  /**
   * Returns a manager's data source by reflection. The managers for JDBC, JPA and Hibernate all
   * have this getter, but share no type that declares it.
   */
  private static DataSource dataSourceOf(PlatformTransactionManager manager, String name) {
    Method getter = ReflectionUtils.findMethod(manager.getClass(), "getDataSource");
    if (getter != null
        && ReflectionUtils.invokeMethod(getter, manager) instanceof DataSource found) {
      return found;
    }
    throw unusable(name, "it has no DataSource");
  }

  private static SetupException unusable(String name, String problem) {
    return new SetupException(
        "transaction manager \"%s\" of a @Branch: %s".formatted(name, problem),
        "Name a JdbcTransactionManager or JpaTransactionManager bean.",
        null);
  }

  /** Deletes the expired rows of all barriers now, and returns their number. */
  public long collect() throws SQLException {
    long total = 0;
    for (BarrierCleanup cleanup : cleanups) {
      total += cleanup.collect();
    }
    return total;
  }

  @Override
  public void close() {
    cleanups.forEach(BarrierCleanup::close);
  }
}
