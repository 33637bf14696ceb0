package io.quorate.raft.internal.grpc;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Records whether gRPC created the stream on a connection. If it did not, the request was certainly
 * not sent.
 */
final class SendTracer extends ClientStreamTracer.Factory {
  private final AtomicBoolean sent;

  SendTracer(AtomicBoolean sent) {
    this.sent = sent;
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void streamCreated(Attributes transport, Metadata sending) {
        sent.set(true);
      }
    };
  }
}
