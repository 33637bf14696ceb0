package io.quorate.compatibility;

import com.sun.net.httpserver.HttpServer;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.remote.http.TxHttp;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * The HTTP participant of {@link MixedParticipantsTest}, which runs on either release. Its work
 * inserts the key of the call into the table {@code effect}.
 */
final class MixedParticipant {
  private MixedParticipant() {}

  /** Takes a JDBC URL, and prints its own URL. It stops at the end of its input. */
  public static void main(String[] arguments) throws Exception {
    DataSource database = MixedCoordinator.dataSource(arguments[0]);
    Barrier barrier = arguments[0].startsWith("jdbc:mysql:") ? Barrier.mysql() : Barrier.postgres();
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        TxHttp.participant((ref, body) -> {
          Verdict verdict = barrier.execute(database, ref, connection -> work(connection, ref));
          boolean isResponseLost = ref.tx().value().endsWith("flaky") && ref.attempt() == 1;
          return isResponseLost ? new Verdict.Unknown("lost") : verdict;
        }));
    server.start();
    System.out.println("ready http://127.0.0.1:" + server.getAddress().getPort());
    System.in.readAllBytes();
    server.stop(0);
  }

  private static byte[] work(Connection connection, BranchRef ref) throws SQLException {
    if (ref.tx().value().endsWith("declined")) {
      throw new Refusal("declined");
    }
    try (var insert = connection.prepareStatement("insert into effect values (?)")) {
      insert.setString(1, ref.key());
      insert.executeUpdate();
    }
    return new byte[0];
  }
}
