package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallFilter;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.MySql;
import java.sql.SQLException;
import java.util.List;

/** A new MySQL database behind Druid's SQL firewall. Closing fails if that rejected a statement. */
final class DruidPool implements AutoCloseable {
  final DruidDataSource source = new DruidDataSource();
  private final WallFilter wall = new WallFilter();

  DruidPool() throws SQLException {
    source.setUrl(MySql.shared(MySql.Product.MYSQL).newDatabase());
    source.setMaxActive(40);
    source.setProxyFilters(List.of(wall));
    JdbcTransactionLog.createTables(source, "tx_");
  }

  @Override
  public void close() {
    try (source) {
      assertThat(wall.getProvider().getBlackList()).isEmpty();
      assertThat(wall.getProvider().getViolationCount()).isZero();
    }
  }
}
