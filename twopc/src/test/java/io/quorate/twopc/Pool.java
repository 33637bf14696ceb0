package io.quorate.twopc;

import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import java.sql.SQLException;
import javax.sql.DataSource;

/** The connection pool implementations to test against. */
enum Pool {
  HIKARI,
  AGROAL;

  /** Creates a pool, which also implements {@link AutoCloseable}. */
  DataSource of(String url, int size) throws SQLException {
    if (this == AGROAL) {
      return AgroalDataSource.from(
          new AgroalDataSourceConfigurationSupplier()
              .connectionPoolConfiguration(pool ->
                  pool.maxSize(size)
                      .connectionFactoryConfiguration(factory ->
                          factory.jdbcUrl(url).principal(new NamePrincipal("postgres")))));
    }
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setUsername("postgres");
    pool.setMaximumPoolSize(size);
    return pool;
  }
}
