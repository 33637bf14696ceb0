package io.quorate.raft.transport.grpc;

import io.quorate.raft.transport.Transport;
import io.quorate.raft.transport.TransportContract;
import org.junit.jupiter.api.Tag;

/** The transport on NIO, which it uses where epoll does not load. The other tests use epoll. */
@Tag("integration")
class JdkSocketsTest extends TransportContract {
  private final GrpcNodes nodes = new GrpcNodes();

  @Override
  protected Transport create(long node) {
    return nodes.create(
        node,
        builder ->
            builder.queueBytesMax(QUEUE_BYTES).messageBytesMax(QUEUE_BYTES).nativeSockets(false));
  }

  @Override
  protected void started(long node, Transport transport) {
    nodes.started(node, transport);
  }
}
