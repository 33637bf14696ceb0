package io.quorate.saga;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;

@Tag("extended")
final class MySqlSignalTest extends SignalTest {
  @Override
  String newDatabase() throws SQLException {
    return MySql.shared(MySql.Product.MYSQL).newDatabase();
  }
}
