package io.quorate.tcc;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

/** TCC coordinators as equal replicas with their log on MySQL. */
@Tag("extended")
final class MySqlReplicasTest extends TccReplicasTest {
  @Override
  DataSource newLogDatabase() throws SQLException {
    return MySql.dataSource(MySql.shared(MySql.Product.MYSQL).newDatabase());
  }
}
