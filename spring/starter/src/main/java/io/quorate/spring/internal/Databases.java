package io.quorate.spring.internal;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.DataSources;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Set;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/** Looks up and inspects the application's data sources. */
public final class Databases {
  /** The SQL states of PostgreSQL, H2 and MariaDB. */
  private static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");

  private static final int CAUSES_MAX = 10;

  private Databases() {}

  /** Returns the data source that transaction managers bind their connections to. */
  public static DataSource target(DataSource dataSource) {
    return dataSource instanceof TransactionAwareDataSourceProxy proxy
        ? requireNonNull(proxy.getTargetDataSource())
        : dataSource;
  }

  /** Returns the name of the database product. */
  public static String product(DataSource dataSource) throws SQLException {
    try (Connection connection = DataSources.connect(dataSource)) {
      return connection.getMetaData().getDatabaseProductName();
    }
  }

  /**
   * Returns the primary data source, or fails the start with {@code remedy} if there are several.
   */
  public static DataSource primary(BeanFactory beans, String remedy) {
    try {
      return target(beans.getBean(DataSource.class));
    } catch (NoUniqueBeanDefinitionException several) {
      throw new SetupException(
          "DataSource: %s (expected: one, or a primary one)".formatted(several.getBeanNamesFound()),
          "Mark one with @Primary, or " + remedy + ".",
          null);
    }
  }

  /** Returns the advice on how to create the barrier's tables by a migration. */
  public static String barrierMigration(String product) {
    return "add META-INF/quorate/sql/barrier/%s.sql from the quorate-core jar to your migrations"
        .formatted(product.toLowerCase(Locale.ROOT));
  }

  /** Returns whether a missing table has caused the failure. */
  public static boolean isMissingTable(Throwable failure) {
    Throwable each = failure;
    for (int depth = 0; each != null && depth < CAUSES_MAX; depth++, each = each.getCause()) {
      if (each instanceof SQLException sql
          && NO_TABLE.contains(String.valueOf(sql.getSQLState()))) {
        return true;
      }
    }
    return false;
  }
}
