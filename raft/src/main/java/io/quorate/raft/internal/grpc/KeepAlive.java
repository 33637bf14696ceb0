package io.quorate.raft.internal.grpc;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/**
 * Detects dead connections by sending probes.
 *
 * <p>TCP retransmits lost packets with exponential backoff. After a network partition of 15 s, a
 * connection can therefore stay silent for another 10 s, while a new connection would work
 * immediately. To detect this, a connection in use is probed, with one probe in flight at a time.
 * Any response proves that it is alive, including an error.
 *
 * <p>Used only on the event loop of its connection.
 *
 * <p>Only the connection for heartbeats is probed, because on the others a response may queue
 * behind megabytes of data.
 */
final class KeepAlive {
  private final GrpcTransportConfig config;
  private final Executor loop;
  private final Runnable onDead;

  /** The shortest time between two probes. */
  private final long intervalNanos;

  private long notBeforeNanos;
  private boolean probeInFlight;

  /**
   * Creates a detector; {@link #probeIfDue} starts the probes.
   *
   * @param loop the event loop
   * @param onDead called on the loop when a probe was not answered within {@link
   *     GrpcTransportConfig#connectTimeout}
   */
  KeepAlive(GrpcTransportConfig config, Executor loop, Runnable onDead) {
    this.config = config;
    this.loop = loop;
    this.onDead = onDead;
    intervalNanos = config.connectTimeout().toNanos() / 2;
    notBeforeNanos = config.ticker().nanos();
  }

  /** Called when something was sent on a connection: sends a probe if one is due. */
  void probeIfDue(ManagedChannel connection) {
    long now = config.ticker().nanos();
    if (probeInFlight || now - notBeforeNanos < 0) {
      return;
    }
    probeInFlight = true;
    notBeforeNanos = now + intervalNanos;
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(config.connectTimeout().toNanos(), NANOSECONDS);
    ClientCall<InputStream, ByteBuffer> probe = connection.newCall(Wire.ALIVE, options);
    probe.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            loop.execute(() -> onProbeClosed(status));
          }
        },
        new Metadata());
    probe.request(1);
    probe.halfClose();
  }

  private void onProbeClosed(Status status) {
    probeInFlight = false;
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      onDead.run();
    }
  }
}
