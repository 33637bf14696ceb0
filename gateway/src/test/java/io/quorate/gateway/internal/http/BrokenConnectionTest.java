package io.quorate.gateway.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.InstantSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BrokenConnectionTest {
  /** Delays the close, as TLS does until it has sent its alert. */
  private static final class SlowClose extends ChannelOutboundHandlerAdapter {
    boolean isRequested;

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
      isRequested = true;
    }
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.copiedBuffer(text, ISO_8859_1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nothing_is_read_after_a_dropped_read(boolean isHttp2) {
    StringBuilder upload = new StringBuilder();
    Exchange.Listener recorder =
        new Exchange.Listener() {
          @Override
          public void onData(ByteBuf data) {
            upload.append(data.toString(ISO_8859_1));
          }

          @Override
          public void onEnd() {}

          @Override
          public void onCancel() {}

          @Override
          public void onWritable() {}
        };
    Exchange.Handler handler =
        exchange -> {
          upload.append(exchange.method());
          return recorder;
        };
    var server =
        new ServerContext(HttpLimits.defaults(), new HttpDate(InstantSource.system()), handler);
    SlowClose close = new SlowClose();
    EmbeddedChannel channel =
        new EmbeddedChannel(close, new ProtocolSelector(server)) {
          @Override
          protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
          }
        };
    String settings = "\0\0\0\4\0\0\0\0\0";
    String post = "\0\0\3\1\4\0\0\0\1\203\204\206";
    String dataOfThreeBytes = "\0\0\3\0\1\0\0\0\1";
    channel.writeInbound(
        bytes(
            isHttp2
                ? "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + settings + post + dataOfThreeBytes
                : "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\n"));

    channel.pipeline().fireExceptionCaught(new OutOfMemoryError("no direct memory"));
    channel.pipeline().fireChannelRead(bytes("gap"));

    assertThat(close.isRequested).isTrue();
    assertThat(upload).hasToString("POST");
    channel.pipeline().remove(close);
    channel.finishAndReleaseAll();
  }
}
