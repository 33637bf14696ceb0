package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.WatchItemsRequest;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** gRPC-Web framing over HTTP/1.1, in its binary and text variants. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GrpcWebTest {
  private static final int TRAILERS = 0x80;

  private record Frame(int flags, byte[] data) {
    static List<Frame> all(byte[] body) {
      List<Frame> frames = new ArrayList<>();
      ByteBuffer left = ByteBuffer.wrap(body);
      while (left.hasRemaining()) {
        int flags = left.get() & 0xff;
        byte[] data = new byte[left.getInt()];
        left.get(data);
        frames.add(new Frame(flags, data));
      }
      return frames;
    }

    String text() {
      return new String(data, StandardCharsets.US_ASCII);
    }
  }

  private Shop shop;

  @BeforeAll
  void start() throws Exception {
    shop = new Shop();
  }

  @AfterAll
  void stop() {
    shop.close();
  }

  private static byte[] frame(MessageLite message) {
    byte[] data = message.toByteArray();
    return ByteBuffer.allocate(5 + data.length).put((byte) 0).putInt(data.length).put(data).array();
  }

  private HttpResponse<byte[]> call(String method, String type, byte[] body) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          shop.request("/shop.Shop/" + method)
              .header("content-type", type)
              .POST(HttpRequest.BodyPublishers.ofByteArray(body))
              .build(),
          BodyHandlers.ofByteArray());
    }
  }

  private static GetItemRequest item(String name) {
    return GetItemRequest.newBuilder().setName(name).build();
  }

  @Test
  void trailers_are_the_last_frame() throws Exception {
    HttpResponse<byte[]> response =
        call("GetItem", "application/grpc-web+proto", frame(item("items/tea")));
    assertThat(response.headers().firstValue("content-type"))
        .contains("application/grpc-web+proto");
    List<Frame> frames = Frame.all(response.body());
    assertThat(frames).hasSize(2);
    assertThat(Item.parseFrom(frames.getFirst().data()).getLeft()).isEqualTo(3);
    assertThat(frames.getLast().flags()).isEqualTo(TRAILERS);
    assertThat(frames.getLast().text()).isEqualTo("grpc-status: 0\r\n");
  }

  @Test
  void failure_is_in_the_last_frame() throws Exception {
    HttpResponse<byte[]> response =
        call("GetItem", "application/grpc-web", frame(item("items/none")));
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(Frame.all(response.body()).getLast().text())
        .contains("grpc-status: 14\r\n", "grpc-message: sold out, 100 %25\r\n");
  }

  @Test
  void text_variant_uses_separately_padded_base64_chunks() throws Exception {
    byte[] request = frame(item("items/tea"));
    Base64.Encoder base64 = Base64.getEncoder();
    String pieces =
        base64.encodeToString(Arrays.copyOf(request, 4))
            + base64.encodeToString(Arrays.copyOfRange(request, 4, request.length));
    HttpResponse<byte[]> response =
        call("GetItem", "application/grpc-web-text", pieces.getBytes(StandardCharsets.US_ASCII));
    ByteString.Output decoded = ByteString.newOutput();
    String text = new String(response.body(), StandardCharsets.US_ASCII);
    for (String piece : text.split("(?<=[^=]=|==)(?!=)")) {
      decoded.write(Base64.getDecoder().decode(piece));
    }
    assertThat(Frame.all(decoded.toByteString().toByteArray()))
        .extracting(Frame::flags)
        .containsExactly(0, TRAILERS);
  }

  @Test
  void stream_has_a_frame_for_each_message() throws Exception {
    WatchItemsRequest request = WatchItemsRequest.newBuilder().setCount(3).build();
    List<Frame> frames =
        Frame.all(call("WatchItems", "application/grpc-web", frame(request)).body());
    assertThat(frames).extracting(Frame::flags).containsExactly(0, 0, 0, TRAILERS);
  }

  @Test
  void unknown_method_is_unimplemented() throws Exception {
    assertThat(
            Frame.all(call("Nothing", "application/grpc-web", new byte[0]).body()).getLast().text())
        .startsWith("grpc-status: 12\r\n");
  }
}
