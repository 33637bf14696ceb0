package io.quorate.raft.transport.grpc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.quorate.raft.transport.Transport;
import io.quorate.raft.transport.TransportContract;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

@Tag("integration")
class NativeSocketsTest extends TransportContract {
  private final GrpcNodes nodes = new GrpcNodes();

  @BeforeEach
  void requireEpoll() {
    assumeTrue(Epoll.isAvailable(), "needs Linux");
  }

  @Override
  protected Transport create(long node) {
    return nodes.create(
        node,
        builder ->
            builder.queueBytesMax(QUEUE_BYTES).messageBytesMax(QUEUE_BYTES).nativeSockets(true));
  }

  @Override
  protected void started(long node, Transport transport) {
    nodes.started(node, transport);
  }
}
