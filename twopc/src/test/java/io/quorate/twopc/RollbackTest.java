package io.quorate.twopc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Command;
import io.quorate.harness.Postgres;
import io.quorate.harness.Release;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Earlier releases recover the XA branches that this one has prepared. */
@Tag("long")
@Tag("compatibility")
@Timeout(300)
class RollbackTest {
  @Test
  void an_earlier_release_recovers_branches_whose_ids_end_with_the_log_identity(@TempDir Path root)
      throws Exception {
    for (Release release : Release.firstAndLast("33e62f3", RolledBackProcess.class)) {
      var a = Postgres.shared().newDatabase();
      var b = Postgres.shared().newDatabase();
      for (var bank : List.of(a, b)) {
        Sql.execute(bank, "create table entry (name text)");
      }
      List<String> arguments =
          List.of(root.resolve(release.name()).toString(), a.getURL(), b.getURL());
      String crashed = run(Release.current(), "crash", arguments);
      assertThat(prepared(a.getURL()))
          .as(crashed)
          .hasSize(2)
          .allMatch(id -> id.matches("bank\\.1\\.[12]\\.\\w+"));

      String recovered = run(release, "recover", arguments);

      for (var bank : List.of(a, b)) {
        assertThat(prepared(bank.getURL())).as("%s: %s", release, recovered).isEmpty();
        assertThat(Sql.texts(bank, "select name from entry"))
            .as("%s: %s", release, recovered)
            .containsExactly("decided");
      }
    }
  }

  private static String run(Release release, String mode, List<String> arguments) throws Exception {
    return Command.java(release.classPath(), RolledBackProcess.class.getName(), Command.SHORT_LIVED)
        .with(mode, arguments)
        .runSuccessfully();
  }

  private static List<String> prepared(String url) throws SQLException, XAException {
    XAConnection session = RolledBackProcess.source(url).getXAConnection();
    try {
      return Stream.of(session.getXAResource().recover(XAResource.TMSTARTRSCAN))
          .map(xid -> new String(xid.getGlobalTransactionId(), UTF_8))
          .toList();
    } finally {
      session.close();
    }
  }
}
