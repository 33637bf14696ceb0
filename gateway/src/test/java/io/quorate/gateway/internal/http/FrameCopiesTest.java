package io.quorate.gateway.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrameCopiesTest {
  private static final class Holder extends Http2FrameAdapter {
    ByteBuf frame;

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isEnd) {
      frame = data.retain();
      return padding;
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true"})
  void a_held_frame_frees_its_read_buffer_under_back_pressure_or_with_subscriptions(
      boolean hasPressure, boolean hasSubscriptions) throws Http2Exception {
    BufferBudget budget = new BufferBudget(1 << 20);
    budget.new Share().set(hasPressure ? 1 << 19 : 0);
    if (hasSubscriptions) {
      budget.noteSubscription();
    }
    Holder holder = new Holder();
    var http2 = new Http2ConnectionHandlerBuilder().server(false).frameListener(holder).build();
    EmbeddedChannel channel = new EmbeddedChannel(FrameCopies.installer(budget));
    // With TLS, some reads precede HTTP/2.
    channel.pipeline().fireChannelReadComplete().addLast(http2).fireChannelReadComplete();
    ByteBuf read = Unpooled.copiedBuffer("one two three", US_ASCII);

    int consumed =
        http2
            .decoder()
            .frameListener()
            .onDataRead(channel.pipeline().context(http2), 3, read.slice(4, 3), 7, false);

    assertThat(consumed).isEqualTo(7);
    assertThat(read.release()).isEqualTo(hasPressure || hasSubscriptions);
    assertThat(holder.frame.toString(US_ASCII)).isEqualTo("two");
    assertThat(holder.frame.release()).isTrue();
    channel.finishAndReleaseAll();
  }
}
