package io.quorate.tcc;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

/** Runs the recovery and takeover scenarios with the log on MySQL. */
@Tag("integration")
final class MySqlLogTest extends PostgresLogTest {
  @Override
  DataSource newLogDatabase() throws SQLException {
    return MySql.dataSource(MySql.shared(MySql.Product.MYSQL).newDatabase());
  }
}
