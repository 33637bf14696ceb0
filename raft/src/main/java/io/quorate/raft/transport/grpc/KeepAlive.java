package io.quorate.raft.transport.grpc;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/**
 * Detects dead connections by probes.
 *
 * <p>If packets are lost, TCP retransmits them with pauses that double: after a network partition
 * of 15 s a connection can stay silent for another 10 s, while a new connection works at once. So a
 * connection in use is probed, with one probe at a time. Any answer counts, including an error from
 * a release that does not know the probe.
 *
 * <p>Used on the event loop of its connection only.
 */
final class KeepAlive {
  private final GrpcTransportConfig config;
  private final Executor loop;
  private final Runnable dead;

  /** The shortest time between two probes. */
  private final long pauseNanos;

  private long notBeforeNanos;
  private boolean asking;

  /**
   * Creates a detector; {@link #feel} starts the probes.
   *
   * @param loop the event loop
   * @param dead called on the loop when a probe was not answered within {@link
   *     GrpcTransportConfig#connectTimeout}
   */
  KeepAlive(GrpcTransportConfig config, Executor loop, Runnable dead) {
    this.config = config;
    this.loop = loop;
    this.dead = dead;
    pauseNanos = config.connectTimeout().toNanos() / 2;
    notBeforeNanos = config.ticker().nanos();
  }

  /** Called when something was sent on a connection: sends a probe if one is due. */
  void feel(ManagedChannel connection) {
    long now = config.ticker().nanos();
    if (asking || now - notBeforeNanos < 0) {
      return;
    }
    asking = true;
    notBeforeNanos = now + pauseNanos;
    CallOptions inTime =
        CallOptions.DEFAULT.withDeadlineAfter(config.connectTimeout().toNanos(), NANOSECONDS);
    ClientCall<InputStream, ByteBuffer> question = connection.newCall(Wire.ALIVE, inTime);
    question.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            loop.execute(() -> answered(status));
          }
        },
        new Metadata());
    question.request(1);
    question.halfClose();
  }

  private void answered(Status status) {
    asking = false;
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      dead.run();
    }
  }
}
