package io.quorate.raftsim.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.time.Ticker;
import io.quorate.testkit.linearizability.Operation;
import io.quorate.testkit.linearizability.Operation.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a client records outcomes, against a fake node that always sends the same response. */
@Timeout(300)
final class LoadTest {
  private static final int RESPONSES = 5;

  /** A generous timeout, because a late response would be recorded as an unknown outcome. */
  private static final Duration LONG = Duration.ofMinutes(1);

  @TempDir Path directory;

  private final Findings findings = new Findings(what -> {});
  private final WriteChecker writeChecker = new WriteChecker(findings);

  /**
   * Returns the history that a client records if the node always sends this response. An empty
   * response makes the node close the connection.
   */
  private List<Operation> historyFor(String response) throws Exception {
    CountDownLatch responsesSent = new CountDownLatch(RESPONSES);
    Path socketPath = directory.resolve("socket");
    try (ServerSocketChannel node = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      node.bind(UnixDomainSocketAddress.of(socketPath));
      Load load =
          new Load(
              new SoakConfig(3, 1, 20, LONG, LONG, 1, SoakConfig.Network.AUTO, directory),
              new SingleNode(socketPath),
              Ticker.system(),
              writeChecker,
              findings);
      Thread serverThread = Thread.ofVirtual().start(() -> serve(node, response, responsesSent));
      load.begin();
      responsesSent.await();
      load.end();
      node.close();
      serverThread.join();
      return load.history().operations();
    }
  }

  /** A cluster with a single node, which listens on the given socket file. */
  private record SingleNode(Path path) implements ClientEndpoints {
    @Override
    public Collection<Long> nodeIds() {
      return List.of(1L);
    }

    @Override
    public Path socketPath(long node) {
      return path;
    }
  }

  private static void serve(
      ServerSocketChannel node, String response, CountDownLatch responsesSent) {
    while (node.isOpen()) {
      try (SocketChannel client = node.accept()) {
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(Channels.newInputStream(client), StandardCharsets.US_ASCII));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
          responsesSent.countDown();
          if (response.isEmpty()) {
            break;
          }
          client.write(ByteBuffer.wrap((response + "\n").getBytes(StandardCharsets.US_ASCII)));
        }
      } catch (IOException e) {
        // The client disconnected, or the test closed the listener.
      }
    }
  }

  @Test
  void a_rejected_operation_is_recorded_as_failed() throws Exception {
    assertThat(historyFor("refused because"))
        .hasSizeGreaterThanOrEqualTo(RESPONSES)
        .allMatch(each -> each.outcome() == Outcome.FAILED);
    assertThat(findings.all()).isEmpty();
  }

  @Test
  void a_connection_that_breaks_leaves_an_unknown_outcome() throws Exception {
    assertThat(historyFor(""))
        .hasSizeGreaterThanOrEqualTo(RESPONSES)
        .allMatch(each -> each.outcome() == Outcome.UNKNOWN);
    assertThat(findings.all()).isEmpty();
  }

  @Test
  void a_client_takes_a_new_id_after_each_unknown_outcome() throws Exception {
    assertThat(historyFor("unknown because"))
        .hasSizeGreaterThanOrEqualTo(RESPONSES)
        .allMatch(each -> each.outcome() == Outcome.UNKNOWN)
        .extracting(Operation::client)
        .doesNotHaveDuplicates();
  }

  @Test
  void acknowledging_different_writes_with_the_same_version_is_detected() throws Exception {
    historyFor("done 1 7 true");
    assertThat(findings.all()).isNotEmpty();
    assertThat(findings.all().getFirst()).contains("version 1");
  }
}
