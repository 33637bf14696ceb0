package io.quorate.gateway.internal.edge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CompressionTest {
  private static final String BODY = "tea and biscuits".repeat(64);

  private LoopbackServer server;

  @BeforeAll
  void start() throws IOException {
    server = new LoopbackServer(Compression::new);
  }

  @AfterAll
  void stop() {
    server.close();
  }

  private static Consumer<Exchange> json(String... headers) {
    return exchange -> {
      Http2Headers head = Head.empty().status("200").set("content-type", "application/json");
      head.setInt("content-length", BODY.length());
      for (int i = 0; i < headers.length; i += 2) {
        head.set(headers[i], headers[i + 1]);
      }
      exchange.headers(head, false);
      exchange.data(bytes(BODY.substring(0, head.getInt("content-length", BODY.length()))), true);
    };
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.copiedBuffer(text, UTF_8);
  }

  private static boolean isCompressed(HttpResponse<InputStream> response) throws IOException {
    boolean isGzip = response.headers().allValues("content-encoding").contains("gzip");
    try (InputStream body = isGzip ? new GZIPInputStream(response.body()) : response.body()) {
      assertThat(new String(body.readAllBytes(), UTF_8)).startsWith(BODY.substring(0, 1_000));
    }
    return isGzip;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          gzip                       | true
          br, GZip ; Q=0.5, deflate  | true
          x-gzip                     | true
          *                          | true
          ,gzip,,                    | true
          identity;q=0, gzip;q=0.001 | true
          gzip;q=0                   | false
          gzip;q=0.000, *            | false
          *;q=0                      | false
          identity, gzip;q=0.5       | false
          br                         | false
          gzipped                    | false
          gzip;q=2                   | false
          ''                         | false
          """)
  void accept_encoding_weights_select_gzip_and_vary_is_always_set(String accepted, boolean expected)
      throws Exception {
    var response = server.send("GET /", json(), "accept-encoding", accepted);
    assertThat(isCompressed(response)).isEqualTo(expected);
    assertThat(response.headers().allValues("vary")).containsExactly("accept-encoding");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          content-type     | Text/HTML; charset=utf-8  | true
          content-type     | application/problem+json  | true
          content-type     | image/svg+xml             | true
          content-type     | image/png                 | false
          content-type     | application/grpc+json     | false
          content-type     | application/grpc-web-text | false
          content-length   | 1023                      | false
          content-encoding | br                        | false
          cache-control    | public, No-Transform      | false
          :status          | 206                       | false
          :status          | 404                       | true
          """)
  void only_suitable_responses_are_compressed(String name, String value, boolean expected)
      throws Exception {
    assertThat(isCompressed(server.send("GET /", json(name, value), "accept-encoding", "gzip")))
        .isEqualTo(expected);
  }

  @Test
  void headers_describe_the_compressed_body() throws Exception {
    var response =
        server.send(
            "GET /",
            json("etag", "\"7\"", "accept-ranges", "bytes", "vary", "Accept-Encoding, origin"),
            "accept-encoding",
            "gzip");
    assertThat(isCompressed(response)).isTrue();
    assertThat(response.headers().allValues("etag")).containsExactly("W/\"7\"");
    assertThat(response.headers().allValues("vary")).containsExactly("Accept-Encoding, origin");
    assertThat(response.headers().map()).doesNotContainKeys("accept-ranges", "content-length");
  }

  @Test
  void responses_without_a_body_are_not_encoded() throws Exception {
    var head = server.send("HEAD /", json(), "accept-encoding", "gzip").headers();
    assertThat(head.map()).containsKey("vary").doesNotContainKey("content-encoding");
    assertThat(head.firstValue("content-length")).hasValue("1024");
    var unchanged =
        server.send(
            "GET /",
            exchange -> exchange.headers(Head.empty().status("304"), true),
            "accept-encoding",
            "gzip");
    assertThat(unchanged.headers().map()).containsKey("vary").doesNotContainKey("content-encoding");
  }

  @Test
  void each_event_of_a_stream_is_readable_before_the_next_is_sent() throws Exception {
    CompletableFuture<Exchange> begun = new CompletableFuture<>();
    var response =
        server.send(
            "GET /",
            exchange -> {
              exchange.headers(
                  Head.empty().status("200").set("content-type", "text/event-stream"), false);
              begun.complete(exchange);
            },
            "accept-encoding",
            "gzip");
    Exchange exchange = begun.get();
    exchange.eventLoop().execute(() -> exchange.data(bytes("data: 1\n\n"), false));
    try (InputStream events = new GZIPInputStream(response.body())) {
      assertThat(events.readNBytes(9)).asString(UTF_8).isEqualTo("data: 1\n\n");
      exchange.eventLoop().execute(() -> exchange.data(bytes("data: 2\n\n"), false));
      assertThat(events.readNBytes(9)).asString(UTF_8).isEqualTo("data: 2\n\n");
      exchange.eventLoop().execute(() -> exchange.trailers(Head.empty()));
      assertThat(events.read()).isEqualTo(-1);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void parts_of_any_size_decode_to_their_concatenation_and_are_released(long seed)
      throws IOException {
    Random random = new Random(seed);
    GzipEncoder encoder = new GzipEncoder();
    ByteArrayOutputStream plain = new ByteArrayOutputStream();
    ByteArrayOutputStream encoded = new ByteArrayOutputStream();
    for (int left = 60; left >= 0; left--) {
      byte[] part = new byte[random.nextInt(1 << random.nextInt(17))];
      int alphabet = 1 << random.nextInt(9);
      for (int i = 0; i < part.length; i++) {
        part[i] = (byte) random.nextInt(alphabet);
      }
      plain.write(part);
      ByteBuf buffer = random.nextBoolean() ? Unpooled.directBuffer() : Unpooled.buffer();
      ByteBuf out = encoder.encode(buffer.writeInt(7).skipBytes(4).writeBytes(part), left == 0);
      encoded.write(ByteBufUtil.getBytes(out));
      out.release();
      assertThat(buffer.refCnt()).isZero();
    }
    assertThat(new GZIPInputStream(new ByteArrayInputStream(encoded.toByteArray())).readAllBytes())
        .as("seed %d", seed)
        .isEqualTo(plain.toByteArray());
  }

  @Test
  void repeated_event_is_compressed_against_the_previous_one() {
    String event =
        "data: {\"name\":\"items/tea\",\"left\":3,\"note\":\"keep away from light\"}\n\n";
    GzipEncoder encoder = new GzipEncoder();
    encoder.encode(bytes(event), false).release();
    assertThat(encoder.encode(bytes(event), false).readableBytes()).isLessThan(event.length() / 4);
  }
}
