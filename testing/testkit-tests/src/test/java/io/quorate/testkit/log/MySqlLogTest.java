package io.quorate.testkit.log;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;

@Tag("extended")
final class MySqlLogTest extends InnoDbLogTests {
  MySqlLogTest() throws SQLException {
    super(MySql.Product.MYSQL);
  }
}
