package io.quorate.testkit.barrier;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The barrier on the installed MariaDB. */
@Tag("extended")
final class MariaDbBarrierTest extends InnoDbBarrier {
  private static String url;

  @BeforeAll
  static void create() throws SQLException {
    url = MySql.shared(MySql.Product.MARIADB).newDatabase();
  }

  @Override
  protected String url() {
    return url;
  }
}
