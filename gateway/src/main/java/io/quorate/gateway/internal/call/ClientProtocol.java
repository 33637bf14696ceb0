package io.quorate.gateway.internal.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/**
 * The protocol of one client: reads messages from its request body and writes its response. An
 * invalid request is reported by a {@link StatusRuntimeException}.
 */
interface ClientProtocol {
  /** Receives each complete request message. */
  interface Messages extends Consumer<byte[]> {
    /** Charges memory that is needed beyond the body's own bytes; throws if there is none. */
    void reserve(int bytes);
  }

  /** Reads a part of the body. */
  void read(ByteBuf data, Messages messages);

  /** Handles the end of the body. */
  void readEnd(Messages messages);

  /** Handles the service's response headers. */
  void begin(Metadata headers);

  /** Writes a response message. */
  void message(byte[] message);

  /** Completes the response. */
  void end(Status status, Metadata trailers);

  /** Releases resources after the client has disconnected. */
  default void cancel() {}

  /** Prepares to end a stream so that its client reconnects; returns false if it is a download. */
  default boolean prepareInterruption() {
    return true;
  }
}
