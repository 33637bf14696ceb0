package io.quorate.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@Tag("integration")
final class PostgresTest {
  private static final String USER = System.getProperty("user.name");

  /** Has mode 700. */
  @TempDir Path directory;

  /** Commits a table, and reads it after a restart. */
  static final class Server {
    public static void main(String[] arguments) throws Exception {
      for (String sql : List.of("create table kept (id int)", "select * from kept")) {
        try (Postgres server = Postgres.start(Path.of("my data"))) {
          server.execute(sql);
        }
      }
    }
  }

  private Command serverWithFailing(String... programs) throws IOException {
    for (String program : programs) {
      Path script = Files.writeString(directory.resolve(program), "#!/bin/sh\nexit 1\n");
      Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
    return Command.java(Server.class, Command.SHORT_LIVED)
        .in(directory)
        .environment(Map.of("PATH", directory + ":" + System.getenv("PATH")));
  }

  @Tag("extended")
  @Test
  void it_starts_without_user_namespaces_in_a_locale_that_is_not_installed() throws IOException {
    assumeTrue(!USER.equals("root") || Installed.find("setpriv").isPresent(), "root needs setpriv");

    serverWithFailing("unshare")
        .withoutVariables("LC_")
        .environment(Map.of("LANG", "xx_XX.UTF-8", "TZ", "Asia/Kathmandu", "PGPORT", "none"))
        .runSuccessfully();

    assertThat(Files.getOwner(directory.resolve("my data")).getName())
        .isEqualTo(USER.equals("root") ? "nobody" : Files.getOwner(directory).getName());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
        .isEqualTo("rwx------");
  }

  @Tag("extended")
  @Test
  void it_starts_without_user_namespaces_from_binaries_in_a_private_folder() throws IOException {
    serverWithFailing("unshare")
        .environment(Map.of("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + directory))
        .runSuccessfully();

    assertThat(directory).isDirectoryContaining("glob:**/embedded-pg-*");
  }

  @Test
  void root_is_advised_to_use_an_ordinary_user_if_nothing_else_works() throws IOException {
    assumeTrue(USER.equals("root"), "only root changes its user");

    assertThatThrownBy(serverWithFailing("unshare", "setpriv")::runSuccessfully)
        .hasMessageContaining("; run this command as an ordinary user");
    assertThat(directory.resolve("my data")).doesNotExist();
  }

  @Test
  void a_server_that_does_not_start_shows_its_own_error() {
    assertThatThrownBy(() -> Postgres.start(directory, Ports.reserve(), Map.of("no_such", "1")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("unrecognized configuration parameter \"no_such\"");
  }

  @Test
  void a_directory_that_cannot_be_initialized_shows_the_error_of_initdb() throws IOException {
    Files.createFile(directory.resolve("stray"));

    assertThatThrownBy(() -> Postgres.start(directory))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("initdb", "exists but is not empty");
  }
}
