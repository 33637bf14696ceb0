package io.quorate.gateway.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Decoding of length-prefixed gRPC messages from a fragmented body. */
class MessageFramesTest {
  private static final int BYTES_MAX = 4 << 20;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void messages_are_decoded_regardless_of_fragmentation(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    List<byte[]> sent = new ArrayList<>();
    ByteBuf body = Unpooled.buffer();
    for (int i = 0; i < 50; i++) {
      byte[] message = new byte[random.nextInt(3) == 0 ? 0 : random.nextInt(100_000)];
      random.nextBytes(message);
      sent.add(message);
      body.writeByte(0).writeInt(message.length).writeBytes(message);
    }
    MessageFrames frames = new MessageFrames(BYTES_MAX, false);
    List<byte[]> received = new ArrayList<>();
    while (body.isReadable()) {
      int piece = Math.min(body.readableBytes(), 1 + random.nextInt(20_000));
      frames.add(body.readSlice(piece), received::add);
    }
    frames.end();
    assertThat(received).as("seed %d", seed).containsExactlyElementsOf(sent);
  }

  @Test
  void declared_length_is_not_allocated_before_the_data_arrives() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 1_000; i++) {
      ByteBuf beginning = Unpooled.buffer().writeByte(0).writeInt(BYTES_MAX).writeInt(7);
      new MessageFrames(BYTES_MAX, false).add(beginning, message -> {});
    }
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10L * BYTES_MAX);
  }
}
