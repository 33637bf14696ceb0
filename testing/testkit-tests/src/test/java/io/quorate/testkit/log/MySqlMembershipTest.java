package io.quorate.testkit.log;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;

@Tag("integration")
final class MySqlMembershipTest extends InnoDbMembershipTests {
  MySqlMembershipTest() throws SQLException {
    super(MySql.Product.MYSQL);
  }
}
