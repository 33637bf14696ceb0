package io.quorate.spring.internal;

import static java.util.Objects.requireNonNull;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import com.zaxxer.hikari.util.Credentials;
import io.quorate.core.internal.tx.database.DerivedPool;
import io.quorate.core.internal.tx.database.HikariCopies;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;

/**
 * The connections of the transaction log. It gets a pool of its own, because callers that hold all
 * of the application's connections may be waiting for it, and its lease would expire meanwhile.
 */
public record LogPool(DataSource dataSource, Runnable onClose) implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogPool.class);

  /** Copies the application's pool if possible, unless {@code size} is 0. */
  public static LogPool of(DataSource application, int size) {
    DataSource pool =
        application instanceof LazyConnectionDataSourceProxy lazy
            ? requireNonNull(lazy.getTargetDataSource())
            : application;
    if (size > 0 && HikariCopies.canCopy(pool)) {
      return HikariCopy.open(application, pool, size);
    }
    if (HikariCopies.canCopy(application)) {
      return new LogPool(new Uncopied(application), () -> {});
    }
    if (size > 0
        && !(pool instanceof AbstractDriverBasedDataSource || pool instanceof EmbeddedDatabase)) {
      LOG.warn(
          "log shares a pool dataSource={}: requests that hold all of its connections can block the"
              + " log; give the log its own with @LogDataSource, and set quorate.log.pool-size to"
              + " 0",
          pool.getClass().getName());
    }
    return new LogPool(application, () -> {});
  }

  @Override
  public void close() {
    onClose.run();
  }

  /** Hides a pool's type, so that the log opens no overflow connections either. */
  private static final class Uncopied extends DelegatingDataSource implements DerivedPool {
    Uncopied(DataSource origin) {
      super(origin);
    }

    @Override
    public DataSource origin() {
      return obtainTargetDataSource();
    }
  }

  private static final class HikariCopy extends HikariDataSource implements DerivedPool {
    private final DataSource origin;
    private final HikariDataSource original;
    private volatile @Nullable String user;

    private HikariCopy(DataSource origin, HikariDataSource original) {
      this.origin = origin;
      this.original = original;
    }

    static LogPool open(DataSource origin, DataSource pool, int size) {
      HikariCopy copy = new HikariCopy(origin, (HikariDataSource) pool);
      HikariCopies.configure(copy.original, copy, "quorate-log", size, Math.min(2, size));
      return new LogPool(copy, copy::close);
    }

    /**
     * Retires the connections of a replaced user, which lose their privileges when it is dropped.
     */
    @Override
    public Connection getConnection() throws SQLException {
      String current = original.getUsername();
      if (!Objects.equals(current, user)) {
        HikariPoolMXBean started = getHikariPoolMXBean();
        if (started != null) {
          started.softEvictConnections();
        }
        user = current;
      }
      return super.getConnection();
    }

    /** Follows the rotation of credentials in the application's pool. */
    @Override
    public Credentials getCredentials() {
      return original.getCredentials();
    }

    @Override
    public DataSource origin() {
      return origin;
    }
  }
}
