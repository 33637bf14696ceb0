package io.quorate.testkit.log;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;

@Tag("long")
final class MariaDbMembershipTest extends InnoDbMembershipTests {
  MariaDbMembershipTest() throws SQLException {
    super(MySql.Product.MARIADB);
  }
}
