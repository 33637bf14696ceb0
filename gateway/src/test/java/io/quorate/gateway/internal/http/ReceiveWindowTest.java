package io.quorate.gateway.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client that sends its whole window in each round trip. */
class ReceiveWindowTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
  private final Http2Connection connection = new DefaultHttp2Connection(true);
  private final DefaultHttp2LocalFlowController flow =
      new DefaultHttp2LocalFlowController(connection);
  private final BufferBudget budget = new BufferBudget(32 << 20);
  private final Http2Stream stream;
  private final ReceiveWindow window;
  private long nanos;

  ReceiveWindowTest() throws Http2Exception {
    flow.frameWriter(new DefaultHttp2FrameWriter())
        .channelHandlerContext(channel.pipeline().firstContext());
    flow.initialWindowSize(ReceiveWindow.INITIAL_BYTES);
    flow.incrementWindowSize(connection.connectionStream(), 1 << 30);
    stream = connection.remote().createStream(1, false);
    window = new ReceiveWindow(flow, stream, budget, 0);
  }

  @AfterEach
  void stop() {
    channel.finishAndReleaseAll();
  }

  private int afterRoundTrips(int count, int millis) throws Http2Exception {
    for (int i = 0; i < count; i++) {
      int bytes = flow.windowSize(stream);
      nanos += TimeUnit.MILLISECONDS.toNanos(millis);
      flow.receiveFlowControlledFrame(stream, Unpooled.wrappedBuffer(new byte[bytes]), 0, false);
      window.consume(bytes, nanos);
    }
    return flow.windowSize(stream);
  }

  @Test
  void window_grows_within_the_budget_and_shrinks_under_pressure() throws Exception {
    assertThat(afterRoundTrips(5, 50)).isEqualTo(2 << 20);
    assertThat(budget.usedBytes()).isEqualTo((2 << 20) - ReceiveWindow.INITIAL_BYTES);
    budget.new Share().set(9 << 20);
    assertThat(afterRoundTrips(6, 50)).isEqualTo(ReceiveWindow.INITIAL_BYTES);
    assertThat(budget.usedBytes()).isEqualTo(9 << 20);
  }

  @Test
  void slow_upload_takes_nothing_from_the_budget() throws Exception {
    assertThat(afterRoundTrips(5, 2_000)).isEqualTo(ReceiveWindow.INITIAL_BYTES);
    assertThat(budget.usedBytes()).isZero();
  }
}
