package io.quorate.demo.live;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorate.demo.check.Finding;
import io.quorate.demo.database.Databases;
import io.quorate.demo.load.Answers;
import io.quorate.demo.process.Node;
import io.quorate.demo.wire.StandingReply;
import io.quorate.harness.Command;
import io.quorate.harness.Postgres;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the live page's HTTP server with a fake shop that records the actions that reach it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@Tag("integration")
final class LivePageTest {
  private static final String KILL = "{\"action\":\"kill\",\"node\":\"gateway\"}";
  private static final String JSON = "Content-Type: application/json";

  private final RecordingShop shop = new RecordingShop();
  private Databases databases;
  private LivePage page;
  private String host;

  private static final class RecordingShop implements Controls {
    final List<String> actions = new CopyOnWriteArrayList<>();

    @Override
    public List<Node> nodes() {
      return List.of(new Node("gateway", 0, "", Command.of("false")::start));
    }

    @Override
    public Optional<StandingReply> standing(Node replica) {
      return Optional.empty();
    }

    @Override
    public int delayMillis() {
      return 0;
    }

    @Override
    public int canaryPercent() {
      return 0;
    }

    @Override
    public void kill(Node node) {
      actions.add("kill " + node.name());
    }

    @Override
    public void pause(Node node) {
      actions.add("pause " + node.name());
    }

    @Override
    public void delay(int millis) {
      actions.add("delay " + millis);
    }

    @Override
    public void canary(int percent) {
      actions.add("canary " + percent);
    }
  }

  @BeforeAll
  void start() throws Exception {
    databases = new Databases(Postgres.shared().url(Postgres.USER), "_live");
    databases.create();
    page = new LivePage(0, shop, databases, new Answers(), "", "");
    host = URI.create(page.url()).getAuthority();
  }

  @AfterAll
  void stop() {
    page.close();
  }

  @BeforeEach
  void clearActions() {
    shop.actions.clear();
  }

  /** Sends a request by hand, because HTTP clients do not let a caller choose the host header. */
  private String send(String line, String asHost, String headers, String body) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", URI.create(page.url()).getPort())) {
      String request =
          "%s HTTP/1.1\nHost: %s\nConnection: close\nContent-Length: %d\n%s\n\n"
              .formatted(line, asHost, body.length(), headers.replace("; ", "\n"));
      socket.getOutputStream().write((request.replace("\n", "\r\n") + body).getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void a_same_origin_action_is_accepted() throws IOException {
    String own = JSON + "; Sec-Fetch-Site: same-origin; Origin: http://" + host;
    assertThat(send("POST /api/action", host, own, KILL)).startsWith("HTTP/1.1 200");
    assertThat(shop.actions).containsExactly("kill gateway");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Content-Type: text/plain",
        "Content-Type: application/x-www-form-urlencoded",
        JSON + "; Origin: http://example.com",
        JSON + "; Origin: http://127.0.0.1:1",
        JSON + "; Origin: null",
        JSON + "; Sec-Fetch-Site: same-site"
      })
  void a_cross_site_action_is_rejected(String headers) throws IOException {
    assertThat(send("POST /api/action", host, headers, KILL)).startsWith("HTTP/1.1 403");
    assertThat(shop.actions).isEmpty();
  }

  @Test
  void get_actions_and_dns_rebinding_are_rejected() throws IOException {
    assertThat(send("GET /api/action", host, JSON, KILL)).startsWith("HTTP/1.1 405");
    String rebound = JSON + "; Origin: http://example.com";
    assertThat(send("POST /api/action", "example.com", rebound, KILL)).startsWith("HTTP/1.1 403");
    assertThat(send("GET /api/state", "127.0.0.1.example.com", JSON, ""))
        .startsWith("HTTP/1.1 403");
    assertThat(shop.actions).isEmpty();
  }

  @Test
  void only_the_files_of_the_page_are_served_and_never_in_a_frame() throws IOException {
    assertThat(send("GET /", host, JSON, "")).contains("frame-ancestors 'none'", "main.js");
    assertThat(send("GET /../../shop.html", host, JSON, "")).startsWith("HTTP/1.1 404");
  }

  private static JsonObject stateOf(LivePage served) throws IOException {
    try (InputStream body = URI.create(served.url() + "api/state?tab").toURL().openStream()) {
      return JsonParser.parseString(new String(body.readAllBytes(), UTF_8)).getAsJsonObject();
    }
  }

  @Test
  void an_open_tab_receives_the_whole_final_audit_before_the_page_closes() throws Exception {
    LivePage ending = new LivePage(0, shop, databases, new Answers(), "", "");
    ending.showAudit(
        List.of(
            new Finding("no effect happened twice", "1 more than once", false),
            new Finding("each kill interrupted orders", "2 kills", true).ofCoverage()));
    assertThat(stateOf(ending).get("ended").getAsBoolean()).isFalse();
    Thread closing = Thread.startVirtualThread(ending::close);
    JsonObject last =
        await().until(() -> stateOf(ending), state -> state.get("ended").getAsBoolean());
    closing.join();
    assertThat(last.get("invariants"))
        .isEqualTo(
            JsonParser.parseString(
                """
                [{promise: "no effect happened twice", figures: "1 more than once", state: BROKEN},
                 {promise: "each kill interrupted orders", figures: "2 kills", state: HOLDS}]
                """));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"action":"kill","node":"init"}  | node: init (expected: one of [gateway])
          {"action":"canary","value":101}  | value: 101 (expected: a whole number, 0..100)
          {"action":"delay"}               | value: missing (expected: 0..5000)
          {"action":"delay","value":"x"}   | body: malformed
          {"action":"reboot"}              | action: reboot (expected: one of
          null                             | action: missing
          """)
  void an_invalid_action_is_reported_with_the_expected_values(String body, String message)
      throws IOException {
    assertThat(send("POST /api/action", host, JSON, body))
        .startsWith("HTTP/1.1 400")
        .contains(message);
    assertThat(shop.actions).isEmpty();
  }
}
