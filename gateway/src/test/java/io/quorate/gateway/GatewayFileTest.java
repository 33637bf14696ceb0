package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import io.quorate.gateway.shop.ShopProto;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Loading, validating and reloading a configuration file. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GatewayFileTest {
  private final HttpClient client = HttpClient.newHttpClient();
  private Shop shop;
  private Path file;
  private String plain;

  @BeforeAll
  void start() throws Exception {
    shop = new Shop();
  }

  @AfterAll
  void stop() {
    client.shutdownNow();
    shop.close();
  }

  @BeforeEach
  void write(@TempDir Path directory) throws IOException {
    file = directory.resolve("gateway.yaml");
    plain =
        """
        listen: 127.0.0.1:0
        services:
          - name: shop.Shop
            to: dns:///127.0.0.1:%d
        """
            .formatted(shop.servicePort());
    Files.writeString(file, plain);
  }

  private HttpResponse<String> get(Gateway gateway, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + gateway.address().getPort() + path);
    return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
  }

  @Test
  void descriptors_are_fetched_by_reflection() throws Exception {
    try (Gateway gateway = Shop.start(file)) {
      assertThat(get(gateway, "/v1/items/tea").body()).contains("items/tea");
      assertThat(gateway.routes()).contains("GET    /v1/{name=items/*} → shop.Shop.GetItem");
    }
  }

  /** Writes a descriptor set without its imports, which the gateway bundles. */
  private void writeDescriptors(String name) throws IOException {
    Files.write(
        file.resolveSibling(name),
        FileDescriptorSet.newBuilder()
            .addFile(ShopProto.getDescriptor().toProto())
            .build()
            .toByteArray());
  }

  @Test
  void file_names_descriptors_rules_and_a_policy() throws Exception {
    writeDescriptors("shop.pb");
    Files.writeString(
        file,
        plain
            + """
                descriptors: shop.pb
                policy: timeout=1min, attempts=2
                http:
                  - {method: GetItem, get: "/of/{name}"}
            """);
    try (Gateway gateway = Gateway.start(file)) {
      assertThat(get(gateway, "/of/tea").body()).contains("\"tea\"");
      assertThat(get(gateway, "/v1/items/tea").statusCode()).isEqualTo(200);
    }
  }

  private static Stream<Arguments> encodings() {
    return Stream.of(
        Arguments.of("with a byte-order mark", StandardCharsets.UTF_8, "\uFEFF", "\n"),
        Arguments.of("UTF-16", StandardCharsets.UTF_16LE, "\uFEFF", "\n"),
        Arguments.of("UTF-16 of the other order", StandardCharsets.UTF_16BE, "\uFEFF", "\n"),
        Arguments.of("lines of Windows", StandardCharsets.UTF_8, "", "\r\n"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("encodings")
  void file_is_read_in_common_encodings_and_line_endings(
      String name, Charset charset, String before, String newline) throws Exception {
    Files.write(file, (before + plain.replace("\n", newline)).getBytes(charset));
    try (Gateway gateway = Shop.start(file)) {
      assertThat(gateway.routes()).as(name).hasSize(6);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'    to:'              | '\tto:'              | :4:1: a tab (expected: spaces)",
        "listen: 127            | 'listen:\u00A0127'  | :2:9: a no-break space (expected: a space)",
        "'    to:'              | '    at:'            | :4:5: services[0].at: no such field",
        "listen: 127.0.0.1:0     | listen: 127.0.0.1:x  | :1:9: listen: \"127.0.0.1:x\" (expected",
        "listen:                 | 'services: []\nlisten:' | services: is defined twice",
        "shop.Shop               | shop.Shops           | descriptor",
      })
  void configuration_error_reports_its_position(String good, String bad, String message)
      throws IOException {
    writeDescriptors("shop.pb");
    Files.writeString(file, (plain + "    descriptors: shop.pb\n").replace(good, bad));
    assertThatThrownBy(() -> Gateway.start(file).close())
        .isInstanceOf(GatewayConfigException.class)
        .hasMessageStartingWith(file.toString())
        .hasMessageContaining(message);
  }

  @Test
  void missing_file_is_reported_with_its_path() {
    Path missing = file.resolveSibling("none.yaml");
    assertThatThrownBy(() -> Gateway.start(missing).close())
        .isInstanceOf(GatewayConfigException.class)
        .hasMessage(missing + ": no such file");
  }

  @Test
  void reload_with_an_invalid_descriptor_keeps_the_previous_routes() throws Exception {
    try (Gateway gateway = Shop.start(file)) {
      Files.writeString(file.resolveSibling("bad.pb"), "no descriptor");
      Files.writeString(file, plain + "    descriptors: bad.pb\n");
      assertThatThrownBy(() -> gateway.reload(file))
          .hasMessageContaining("is not a descriptor set");
      assertThat(get(gateway, "/v1/items/tea").statusCode()).isEqualTo(200);
    }
  }

  /** The other services are routed while one is unavailable. */
  @Test
  @Tag("integration")
  void service_that_is_down_at_startup_is_discovered_later() throws Exception {
    Shop.Late late = Shop.late();
    Files.writeString(
        file, plain + "  - {name: shop.Late, to: 'dns:///127.0.0.1:%d'}\n".formatted(late.port()));
    try (Gateway gateway = Gateway.start(file)) {
      // Reflection has a short deadline, and is repeated if a service misses it.
      await()
          .untilAsserted(() ->
              assertThat(gateway.routes())
                  .filteredOn(line -> line.contains(" not known yet: "))
                  .singleElement()
                  .asString()
                  .startsWith("shop.Late: its paths are not known yet: ")
                  .contains("127.0.0.1:" + late.port()));
      assertThat(gateway.routes().getLast()).startsWith("shop.Late: ");
      assertThat(get(gateway, "/v1/items/tea").statusCode()).isEqualTo(200);
      HttpResponse<String> unknown = get(gateway, "/v1/late");
      assertThat(unknown.statusCode()).isEqualTo(503);
      assertThat(unknown.body()).contains("shop.Late");
      String wrong = Files.readString(file) + "  - {name: a.B, to: 'registry:///b'}\n";
      Files.writeString(file, wrong);
      // A rejected reload must not stop the descriptor lookups.
      assertThatThrownBy(() -> gateway.reload(file)).hasMessageContaining("without a registry");
      Files.writeString(
          file,
          wrong.replace("registry:///b", "dns:///a").replace("}\n", ", descriptors: none.pb}\n"));
      assertThatThrownBy(() -> gateway.reload(file))
          .isInstanceOf(GatewayConfigException.class)
          .hasMessageEndingWith("none.pb: no such file");
      late.start();
      await().until(() -> get(gateway, "/v1/late").statusCode() != 503);
      assertThat(get(gateway, "/v1/late").statusCode()).isEqualTo(200);
    } finally {
      late.close();
    }
  }

  /** A stream in flight completes normally after a reload removes its route. */
  @Test
  void stream_outlives_its_route() throws Exception {
    try (Gateway gateway = Shop.start(file);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.address().getPort())) {
      socket
          .getOutputStream()
          .write(
              "GET /v1/items:watch?count=2000&bytes=5000 HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream().readNBytes(100)).hasSize(100);
      Files.writeString(file, plain.replace("shop.Shop", "shop.Late"));
      gateway.reload(file);
      assertThat(get(gateway, "/v1/items/tea").statusCode()).isEqualTo(503);
      String rest = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      assertThat(rest.split("items/tea", -1)).hasSizeGreaterThan(1_990);
      assertThat(rest).endsWith("]\r\n0\r\n\r\n");
    }
  }

  @Test
  @Tag("integration")
  void no_call_fails_during_reloads() throws Exception {
    writeDescriptors("shop.pb");
    AtomicInteger calls = new AtomicInteger();
    AtomicInteger failed = new AtomicInteger();
    AtomicBoolean isOver = new AtomicBoolean();
    try (Gateway gateway = Shop.start(file)) {
      Thread caller =
          Thread.ofVirtual()
              .start(() -> {
                while (!isOver.get()) {
                  try {
                    calls.incrementAndGet();
                    failed.addAndGet(get(gateway, "/v1/items/tea").statusCode() == 200 ? 0 : 1);
                  } catch (Exception e) {
                    failed.incrementAndGet();
                  }
                }
              });
      for (int i = 0; i < 50 || calls.get() < 50; i++) {
        assertThat(Thread.interrupted()).isFalse();
        String policy = "    policy: timeout=%ds%n".formatted(i + 60);
        Files.writeString(file, plain + policy + (i % 2 == 0 ? "    descriptors: shop.pb\n" : ""));
        gateway.reload(file);
      }
      isOver.set(true);
      caller.join();
      assertThat(failed).hasValue(0);
    }
  }
}
