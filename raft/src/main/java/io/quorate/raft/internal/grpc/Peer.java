package io.quorate.raft.internal.grpc;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.StartMessage;
import io.quorate.raft.internal.Traffic;
import io.quorate.raft.transport.SnapshotBytes;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import io.quorate.raft.transport.grpc.PeerRefusal;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections to one node:
 *
 * <pre>
 *   connection 1   heartbeats, votes, reads and their responses
 *   connection 2   entries and their responses; calls
 *   connection 3   a snapshot, while there is one to send
 * </pre>
 *
 * <p>The streams of one connection share its socket, so a large frame of entries on a slow network
 * delays everything behind it (head-of-line blocking). Therefore the messages that elections depend
 * on have a connection of their own. Thread-safe.
 */
public final class Peer {
  private final PeerContext context;
  private final PeerStream control;
  private final PeerStream entries;
  private final Calls calls;

  /** The groups that have a snapshot transfer in progress. */
  private final Set<Integer> uploading = ConcurrentHashMap.newKeySet();

  public Peer(PeerContext context) {
    int bytesMax = context.config().queueBytesMax();
    this.context = context;
    this.entries = new PeerStream(context, Wire.ENTRIES, bytesMax, null);
    this.control =
        new PeerStream(
            context, Wire.CONTROL, GrpcTransportConfig.CONTROL_BYTES_MAX, this::resetConnection);
    this.calls = new Calls(context, entries, bytesMax);
  }

  /**
   * Closes the control and entries connections when the control connection is found dead. Only that
   * one is probed, because on the other a probe could time out behind megabytes of entries.
   */
  private void resetConnection() {
    control.resetConnection();
    entries.resetConnection();
  }

  /** Returns the peer's address. */
  public PeerAddress address() {
    return context.address();
  }

  /** Queues a message on the stream of its traffic class. */
  public void send(int group, Message message, long stamp) {
    PeerStream stream =
        switch (Traffic.of(message)) {
          case CONTROL -> control;
          case ENTRIES -> entries;
        };
    stream.send(group, message, stamp);
  }

  /** Queues a message of the start handshake. */
  public void sendStart(int group, StartMessage message, long stamp) {
    control.send(group, message, stamp);
  }

  /** Sends a request, and returns a future with the response. */
  public CompletableFuture<ByteBuffer> call(int group, ByteBuffer request, long stamp) {
    return calls.call(group, request, stamp);
  }

  /**
   * Sends a snapshot. Completes with {@code false} immediately if one is already being sent for the
   * group.
   */
  public CompletableFuture<Boolean> upload(
      SnapshotWire.Begin begin, SnapshotBytes snapshot, TokenBucket rate) {
    int group = begin.group();
    if (!uploading.add(group)) {
      SnapshotUpload.closed(snapshot, group);
      return CompletableFuture.completedFuture(false);
    }
    return new SnapshotUpload(context, begin, snapshot, rate)
        .start()
        .whenComplete((arrived, never) -> uploading.remove(group));
  }

  /** Returns the bytes that are queued on both streams. */
  public long waitingBytes() {
    return control.waitingBytes() + entries.waitingBytes();
  }

  /** Returns the reason why the peer refuses this node, if it does. */
  public Optional<PeerRefusal> refusal() {
    PeerRefusal first = control.refusal();
    return Optional.ofNullable(first == null ? entries.refusal() : first);
  }

  /** Closes both streams. */
  public void close() {
    control.close();
    entries.close();
  }
}
