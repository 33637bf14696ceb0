package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.harness.MySql;
import java.sql.SQLException;
import javax.sql.XADataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** XA branches on the installed MySQL. */
@Tag("integration")
final class MySqlTest extends InnoDbBranches {
  @Override
  String url() throws SQLException {
    return MySql.shared(MySql.Product.MYSQL).newDatabase();
  }

  @Test
  void a_missing_recovery_privilege_is_reported_with_the_required_grant() throws SQLException {
    MySql server = MySql.shared(MySql.Product.MYSQL);
    server.execute("create user if not exists plain");
    var source =
        (XADataSource) MySql.dataSource(server.product().url("", server.port()) + "&user=plain");

    assertThatThrownBy(() -> Participant.xa("plain", source).connection())
        .hasMessageContaining("GRANT XA_RECOVER_ADMIN");
  }
}
