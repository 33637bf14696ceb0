package io.quorate.benchmarks.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.benchmarks.kit.Banks;
import io.quorate.benchmarks.kit.Database;
import io.quorate.benchmarks.kit.SubjectContext;
import io.quorate.benchmarks.subjects.DtmStatements;
import io.quorate.harness.RoundTripProxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("extended")
final class RoundTripsTest {
  @Test
  void relay_delivers_in_order_and_forwards_a_half_close_in_each_direction() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    byte[] request = new byte[1000];
    new Random(1).nextBytes(request);
    try (ServerSocket listener = new ServerSocket(0, 1, loopback);
        DelayRelay relay = new DelayRelay(listener.getLocalPort(), Duration.ofMillis(1));
        Socket client = new Socket(loopback, relay.port());
        Socket server = listener.accept()) {
      for (byte each : request) {
        client.getOutputStream().write(each);
      }
      client.shutdownOutput();
      server.getOutputStream().write(server.getInputStream().readAllBytes());
      server.shutdownOutput();
      assertThat(client.getInputStream().readAllBytes()).isEqualTo(request);
    }
  }

  @Test
  void dtm_baseline_makes_the_round_trips_of_dtm(@TempDir Path work) throws Exception {
    try (PostgresServer server = PostgresServer.start(work.resolve("postgres"));
        RoundTripProxy proxy = new RoundTripProxy(server.port())) {
      Database first = server.create("first");
      UnaryOperator<String> proxied = url -> url.replace(":" + server.port(), ":" + proxy.port());
      SubjectContext context =
          new SubjectContext(
              work,
              new Database(proxied.apply(first.url()), first.user(), first.serverPids()),
              1,
              Map.of(Banks.SECOND, proxied.apply(server.create("second").url())));
      try (DtmStatements dtm = new DtmStatements(context)) {
        // The pool occasionally adds round trips to open or validate a connection.
        int fewest = Integer.MAX_VALUE;
        for (int n = 0; n < 20; n++) {
          int before = proxy.roundTrips();
          dtm.run(n);
          fewest = Math.min(fewest, proxy.roundTrips() - before);
        }
        assertThat(fewest).isEqualTo(42);
      }
    }
  }
}
