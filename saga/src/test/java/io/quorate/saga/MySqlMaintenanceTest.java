package io.quorate.saga;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;

@Tag("long")
final class MySqlMaintenanceTest extends SagaMaintenanceTest {
  @Override
  String newDatabase() throws SQLException {
    return MySql.shared(MySql.Product.MYSQL).newDatabase();
  }
}
