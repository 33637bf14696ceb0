package io.quorate.twopc;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;

/** XA branches on the installed MariaDB. */
@Tag("integration")
final class MariaDbTest extends InnoDbBranches {
  @Override
  String url() throws SQLException {
    return MySql.shared(MySql.Product.MARIADB).newDatabase();
  }
}
