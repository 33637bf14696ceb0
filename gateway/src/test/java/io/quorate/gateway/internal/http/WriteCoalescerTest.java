package io.quorate.gateway.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteCoalescerTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer());

  private static List<ByteBuf> buffers(String... texts) {
    return Stream.of(texts).map(text -> Unpooled.copiedBuffer(text, US_ASCII)).toList();
  }

  @Test
  void small_writes_are_joined_and_keep_their_order_around_a_large_one() {
    String large = "x".repeat(WriteCoalescer.SMALL_BYTES + 1);
    List<ByteBuf> parts = buffers("a", "b", large, "c");
    List<ChannelFuture> writes = parts.stream().map(channel::write).toList();
    channel.flush();

    assertThat(channel.outboundMessages())
        .map(sent -> ((ByteBuf) sent).toString(US_ASCII))
        .containsExactly("ab", large, "c");
    assertThat(writes).allMatch(ChannelFuture::isSuccess);
    channel.finishAndReleaseAll();
    assertThat(parts).allMatch(part -> part.refCnt() == 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 5_000})
  void a_write_without_direct_memory_closes_the_socket_instead_of_leaving_a_gap(int bytes)
      throws Exception {
    List<ByteBuf> parts = buffers("a".repeat(bytes), "b".repeat(3_000), "c");
    EventLoopGroup loops = Sockets.loops(1);
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Channel socket =
          loops.submit(() -> Sockets.open(loops.next(), new BufferBudget(1 << 20))).get();
      socket.config().setAllocator(withoutRoomFor(bytes));
      socket.connect(server.getLocalSocketAddress()).sync();
      try (Socket peer = server.accept()) {
        List<ChannelFuture> writes = parts.stream().map(socket::write).toList();
        socket.flush();

        assertThat(peer.getInputStream().read()).isEqualTo(-1);
        assertThat(writes).noneMatch(write -> write.awaitUninterruptibly().isSuccess());
      }
    } finally {
      loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    }
    assertThat(parts).allMatch(part -> part.refCnt() == 0);
  }

  private static PooledByteBufAllocator withoutRoomFor(int bytes) {
    return new PooledByteBufAllocator(true) {
      @Override
      protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
        if (capacity == bytes) {
          throw new OutOfMemoryError("injected");
        }
        return Unpooled.directBuffer(capacity, maxCapacity);
      }
    };
  }

  @Test
  void closing_fails_and_releases_the_writes_that_were_not_flushed() {
    List<ByteBuf> parts = buffers("a", "b");
    List<ChannelFuture> writes = parts.stream().map(channel::write).toList();
    channel.finishAndReleaseAll();

    assertThat(writes).allMatch(write -> write.cause() != null);
    assertThat(parts).allMatch(part -> part.refCnt() == 0);
  }
}
