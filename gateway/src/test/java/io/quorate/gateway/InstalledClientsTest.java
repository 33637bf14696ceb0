package io.quorate.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.gateway.shop.ShopProto;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Installed;
import io.quorate.testkit.tls.Certificates;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Interoperability with installed third-party clients: curl, h2load and Chromium. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class InstalledClientsTest {
  /** The output of {@code npm run build} in {@code src/test/browser}. */
  private static final Path PAGE = Path.of("target", "browser", "page.js");

  private Shop shop;
  private Gateway encrypted;
  private Gateway open;
  private Path certificate;

  @BeforeAll
  void start(@TempDir Path files) throws Exception {
    Certificates.make(files, "gateway", "dns:localhost", "ip:127.0.0.1");
    certificate = files.resolve("gateway.crt");
    shop = new Shop();
    open = gateway().start();
    encrypted = gateway().tls(certificate, files.resolve("gateway.key")).start();
  }

  private Gateway.Builder gateway() {
    return Gateway.builder()
        .service(ShopProto.getDescriptor().findServiceByName("Shop"), shop.channelToService())
        .origins("*");
  }

  @AfterAll
  void stop() {
    open.close();
    encrypted.close();
    shop.close();
  }

  private String address(String scheme) {
    Gateway gateway = scheme.equals("https") ? encrypted : open;
    return scheme + "://localhost:" + gateway.address().getPort();
  }

  private static String run(String... command) throws IOException {
    return Installed.command(command[0], List.of(command).subList(1, command.length))
        .run()
        .output();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http --http1.1",
        "http --http2-prior-knowledge",
        "https --http1.1",
        "https --http2"
      })
  void curl_speaks_both_versions_of_http(String how) throws Exception {
    String[] schemeAndVersion = how.split(" ");
    String url = address(schemeAndVersion[0]);
    String[] options = {"curl", "-sS", "--cacert", certificate.toString(), schemeAndVersion[1]};
    assertThat(run(with(options, url + "/v1/items/tea")))
        .isEqualTo("{\"name\":\"items/tea\",\"left\":3}");
    assertThat(run(with(options, "-d", "{\"name\": \"cake\"}", url + "/v1/items?request_id=7")))
        .isEqualTo("{\"name\":\"cake\",\"note\":\"7\"}");
    assertThat(
            run(with(options, "-H", "Accept: text/event-stream", url + "/v1/items:watch?count=2")))
        .isEqualTo(
            "data: {\"name\":\"items/tea\"}\n\n".repeat(2)
                + "event: end\nid: quorate-end\ndata:\n\n");
  }

  private static String[] with(String[] options, String... more) {
    List<String> all = new ArrayList<>(List.of(options));
    all.addAll(List.of(more));
    return all.toArray(String[]::new);
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void h2load_loses_no_request(String scheme) throws Exception {
    assertThat(run("h2load", "-n2000", "-c8", "-m20", address(scheme) + "/v1/items/tea"))
        .contains("2000 succeeded, 0 failed, 0 errored", "2000 2xx");
  }

  /** The page is served from another origin, so this also covers CORS. */
  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void page_in_a_browser_calls_by_grpc_web(String scheme, @TempDir Path profile) throws Exception {
    assertThat(PAGE).as("built by npm ci && npm run build in src/test/browser").exists();
    BlockingQueue<String> reports = new LinkedBlockingQueue<>();
    HttpServer pages =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    byte[] page = "<!doctype html><script type=module src=/page.js></script>".getBytes(UTF_8);
    byte[] script = Files.readAllBytes(PAGE);
    pages.createContext("/", exchange -> respond(exchange, "text/html", page));
    pages.createContext("/page.js", exchange -> respond(exchange, "text/javascript", script));
    pages.createContext("/descriptors", exchange -> respond(exchange, "x/y", descriptors()));
    pages.createContext(
        "/report",
        exchange -> {
          reports.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          respond(exchange, "text/plain", new byte[0]);
        });
    pages.start();
    ChildProcess browser =
        browser(
            profile,
            "http://localhost:%d/?gateway=%s"
                .formatted(
                    pages.getAddress().getPort(), URLEncoder.encode(address(scheme), UTF_8)));
    try {
      assertThat(reports.take())
          .isEqualTo("items/tea, 3 left; watched 3; [unavailable] sold out, 100 %");
    } finally {
      browser.close();
      pages.stop(0);
    }
  }

  static ChildProcess browser(Path profile, String url) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--disable-sync",
                "--disable-background-networking",
                "--disable-component-update",
                "--no-first-run",
                // The test certificate is self-signed.
                "--ignore-certificate-errors",
                "--user-data-dir=" + profile));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // Chromium requires this to run as root.
    }
    return Installed.command("chromium", command, url).start();
  }

  static void respond(HttpExchange exchange, String type, byte[] body) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(body);
    }
  }

  private static byte[] descriptors() {
    Set<FileDescriptor> files = new LinkedHashSet<>();
    add(List.of(ShopProto.getDescriptor()), files);
    FileDescriptorSet.Builder set = FileDescriptorSet.newBuilder();
    files.forEach(file -> set.addFile(file.toProto()));
    return set.build().toByteArray();
  }

  /** Adds each file after its imports. */
  private static void add(Collection<FileDescriptor> files, Set<FileDescriptor> to) {
    for (FileDescriptor file : files) {
      add(file.getDependencies(), to);
      to.add(file);
    }
  }
}
