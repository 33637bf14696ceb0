package io.quorate.benchmarks.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.benchmarks.kit.Banks;
import io.quorate.benchmarks.kit.Database;
import io.quorate.benchmarks.kit.ForkSpec;
import io.quorate.benchmarks.subjects.DtmStatements;
import io.quorate.harness.ProcessGroup;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("extended")
final class ServersTest {
  @Test
  void each_of_two_databases_has_its_own_server_behind_a_relay(@TempDir Path work)
      throws Exception {
    SubjectSpec subject =
        SubjectSpec.ours("two", DtmStatements.class, Map.of()).onTwoDatabases().acrossNetwork();
    try (ProcessGroup processes = ProcessGroup.guarded();
        Servers servers = new Servers(work, new HashSet<>());
        Trial trial =
            Trial.open(
                "trial",
                new Forks(new ClassPaths(Path.of("").toAbsolutePath()), processes),
                subject,
                work,
                servers.of(subject))) {
      ForkSpec spec = ForkSpec.parse(trial.spec(new ForkSpec.Count(1)).arguments());
      Database first = requireNonNull(spec.database());
      String second = requireNonNull(spec.options().get(Banks.SECOND));
      int firstPort = serverPort(first.url(), first.user());
      int secondPort = serverPort(second, first.user());

      assertThat(firstPort).isNotEqualTo(secondPort);
      assertThat(first.url()).doesNotContain(":" + firstPort + "/");
      assertThat(second).doesNotContain(":" + secondPort + "/");
      assertThat(first.serverPids()).as("counted as the server's CPU time").hasSize(2);
    }
  }

  private static int serverPort(String url, String user) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url, user, "");
        Statement statement = connection.createStatement();
        ResultSet port = statement.executeQuery("show port")) {
      port.next();
      return port.getInt(1);
    }
  }
}
