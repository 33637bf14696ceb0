package io.quorate.testkit.barrier;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The barrier on the installed MySQL. */
@Tag("extended")
final class MySqlBarrierTest extends InnoDbBarrier {
  private static String url;

  @BeforeAll
  static void create() throws SQLException {
    url = MySql.shared(MySql.Product.MYSQL).newDatabase();
  }

  @Override
  protected String url() {
    return url;
  }
}
