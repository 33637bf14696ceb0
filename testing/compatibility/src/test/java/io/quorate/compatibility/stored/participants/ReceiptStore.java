package io.quorate.compatibility.stored.participants;

import static io.quorate.compatibility.stored.Fixture.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.BarrierGc;
import io.quorate.core.tx.barrier.SqlWork;
import io.quorate.core.tx.remote.BranchReply;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.core.tx.remote.http.TxHttp;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

/**
 * The receipts and reply messages of a participant. The request headers and the expected report are
 * literal, because peers of other releases and in other languages depend on their text.
 */
public final class ReceiptStore implements Store {
  private static final List<String> CALLS =
      List.of("fine try", "fine cancel", "declined try", "unseen cancel", "broken try");
  private static final List<Verdict> FAILURES =
      List.of(
          new Verdict.No("sold out"),
          new Verdict.Conflict("confirmed"),
          new Verdict.Unknown("lost"),
          new Verdict.Ongoing(Duration.ofMillis(1500)));

  private static Map<String, String> headers(String call) {
    return Map.of(
        "Tx-Id", call.split(" ")[0],
        "Tx-Phase", call.split(" ")[1],
        "Tx-Branch", "hold",
        "Tx-Attempt", "3",
        "Tx-Epoch", "42",
        "Tx-Epoch-Owner", "shop",
        "Tx-Started", "2020-01-01T00:00:00Z",
        "Tx-Due", "2020-03-01T00:00:00Z;2020-02-01T00:00:00Z");
  }

  private static BranchRef ref(String call) throws Exception {
    return TxHeaders.parse(name -> Stream.ofNullable(headers(call).get(name)).toList());
  }

  private static Verdict execute(DataSource database, BranchRef ref) {
    SqlWork<byte[]> work =
        connection ->
            switch (ref.tx().value()) {
              case "declined" -> throw new Refusal("declined");
              case "broken" -> throw new IllegalStateException("broken");
              default -> bytes("yes");
            };
    return Barrier.h2().execute(database, ref, work);
  }

  /** Sends the calls to a participant over HTTP, and returns their receipt headers. */
  private static List<String> receipts(DataSource database) throws Exception {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", TxHttp.participant((ref, body) -> execute(database, ref)));
    server.start();
    String base = "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    try (var client = HttpClient.newHttpClient()) {
      List<String> receipts = new ArrayList<>();
      for (String call : CALLS) {
        var request =
            HttpRequest.newBuilder(URI.create(base + call.split(" ")[1]))
                .POST(HttpRequest.BodyPublishers.noBody());
        headers(call).forEach(request::header);
        var response = client.send(request.build(), HttpResponse.BodyHandlers.discarding());
        receipts.add(response.headers().firstValue("Tx-Receipt").orElse("none"));
      }
      return receipts;
    } finally {
      server.stop(0);
    }
  }

  private static List<String> replies(DataSource database) throws Exception {
    BranchRef ref = ref("asked try");
    return Stream.concat(
            Stream.of(BranchReply.of(ref, () -> execute(database, ref))),
            FAILURES.stream().map(verdict -> BranchReply.of(ref, () -> verdict)))
        .map(reply -> new String(reply.encode(), UTF_8))
        .toList();
  }

  /** Returns an empty barrier, which accepts the calls only because of their due times. */
  private static DataSource newBarrier(Fixture fixture) throws SQLException {
    var database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:receipts-" + UUID.randomUUID());
    Barrier.h2().createTable(fixture.closing(database.getConnection()));
    BarrierGc.of(Barrier.h2()).collect(database, Instant.parse("2020-01-15T00:00:00Z"), 1);
    return database;
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    List<String> receipts = Files.readAllLines(fixture.directory.resolve("receipts"));
    for (int i = 0; i < CALLS.size(); i++) {
      Receipt receipt = Receipt.parse(receipts.get(i), ref(CALLS.get(i))).orElseThrow();
      fixture.report(receipts.get(i), "is", receipt.name());
    }
    List<String> replies = Files.readAllLines(fixture.directory.resolve("replies"));
    for (String message : replies) {
      BranchReply reply = BranchReply.decode(bytes(message));
      Object verdict = reply.verdict() instanceof Verdict.Ok ok ? ok.result() : reply.verdict();
      fixture.report(message);
      fixture.report("-", reply.key(), reply.attempt(), verdict, reply.receipt());
    }
    // A coordinator of the earlier release must also understand today's participant.
    DataSource database = newBarrier(fixture);
    assertThat(receipts(database)).isEqualTo(receipts);
    assertThat(replies(database)).isEqualTo(replies);
  }
}
