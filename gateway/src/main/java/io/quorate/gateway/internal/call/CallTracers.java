package io.quorate.gateway.internal.call;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * Observes what gRPC hides from a call's listener: the progress of large messages, and whether
 * trailers came from the service.
 */
final class CallTracers extends ClientStreamTracer.Factory {
  private static final int UNTRACKED_BYTES = 4 << 10;

  static final CallTracers INSTANCE = new CallTracers();

  private CallTracers() {}

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    Relay relay = Backend.relay(info.getCallOptions());
    return new ClientStreamTracer() {
      private long bytes;

      @Override
      public void inboundMessage(int number) {
        bytes = 0;
      }

      @Override
      public void inboundWireSize(long more) {
        bytes += more;
        if (bytes > UNTRACKED_BYTES && relay != null) {
          relay.onPartialMessage(bytes);
        }
      }

      @Override
      public void inboundTrailers(Metadata trailers) {
        trailers.put(UpstreamErrors.RECEIVED, "");
      }
    };
  }
}
