package io.quorate.raft.internal.grpc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.core.retry.Retry;
import io.quorate.harness.RoundTripProxy;
import io.quorate.raft.core.Message;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.transport.MemorySnapshot;
import io.quorate.raft.transport.Recorder;
import io.quorate.raft.transport.grpc.GrpcNodes;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import io.quorate.raft.transport.grpc.PeerRefusal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests reconnection after failures, and the handling of clients that violate the protocol. */
@Timeout(300)
@Tag("repeat")
class PeerStreamTest {
  private static final PeerAddress BIND = new PeerAddress(GrpcNodes.HOST, 0);
  private static final Message MESSAGE = new Message.TermIsOver(1);

  /** A message that is sent on the entries connection rather than the control connection. */
  private static final Message ENTRIES_MESSAGE = new Message.AppendAck(1, 1, 1, 1);

  private final AtomicLong nanos = new AtomicLong();
  private final Recorder receiver = new Recorder();
  private @Nullable GrpcTransport transport;

  @AfterEach
  void close() {
    if (transport != null) {
      transport.close();
    }
  }

  private GrpcTransport start(Map<Long, PeerAddress> peers, Duration connectTimeout) {
    GrpcTransportConfig config =
        GrpcTransportConfig.builder("c", 1, BIND)
            .peers(peers)
            .connectTimeout(connectTimeout)
            .reconnect(Retry.exponential(Duration.ofSeconds(1), Duration.ofSeconds(8)).jitter(0))
            .ticker(nanos::get)
            .build();
    GrpcTransport started = new GrpcTransport(config);
    started.start(receiver);
    transport = started;
    return started;
  }

  private static ServerSocket listener() throws Exception {
    return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  /**
   * Sends a message and waits until it is reported as lost. Each call needs a new group, because a
   * loss is reported only once per group.
   */
  private void sendAndAwaitLoss(GrpcTransport from, int group) throws Exception {
    from.send(group, 2, MESSAGE, 0);
    assertThat(receiver.nextLost()).isEqualTo(new Recorder.Lost(group, 2));
  }

  @Test
  void an_unavailable_node_is_retried_with_exponential_backoff() throws Exception {
    try (ServerSocket listener = listener()) {
      Map<Long, PeerAddress> peers =
          Map.of(2L, new PeerAddress(GrpcNodes.HOST, listener.getLocalPort()));
      GrpcTransport one = start(peers, Duration.ofSeconds(30));
      CompletableFuture<Integer> attempts =
          CompletableFuture.supplyAsync(() -> acceptAndClose(listener));
      int group = 0;
      sendAndAwaitLoss(one, group++);
      for (long pause : new long[] {1, 2, 4, 8, 8}) {
        for (int i = 0; i < 20; i++) {
          sendAndAwaitLoss(one, group++);
        }
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(pause) - 1);
        sendAndAwaitLoss(one, group++);
        nanos.incrementAndGet();
        sendAndAwaitLoss(one, group++);
      }
      one.close();
      listener.close();
      assertThat(attempts.get()).isEqualTo(6);
    }
  }

  /**
   * Accepts and immediately closes connections until the listener is closed, and returns their
   * count.
   */
  private static int acceptAndClose(ServerSocket listener) {
    int count = 0;
    try {
      while (true) {
        listener.accept().close();
        count++;
      }
    } catch (IOException closed) {
      return count;
    }
  }

  @Test
  void connecting_times_out_if_the_peer_accepts_but_never_responds() throws Exception {
    try (ServerSocket listener = listener()) {
      Map<Long, PeerAddress> peers =
          Map.of(2L, new PeerAddress(GrpcNodes.HOST, listener.getLocalPort()));
      GrpcTransport one = start(peers, Duration.ofMillis(50));
      FutureTask<Socket> accepted = new FutureTask<>(listener::accept);
      Thread.ofVirtual().start(accepted);
      // Retry, because on a slow machine an attempt can time out before it has connected.
      for (int group = 0; !accepted.isDone(); group++) {
        sendAndAwaitLoss(one, group);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(8));
      }
      try (Socket silent = accepted.get()) {
        assertThat(silent.isConnected()).isTrue();
        assertThat(one.waitingBytes(2)).isZero();
      }
    }
  }

  @Test
  @Tag("integration")
  void a_silently_dead_connection_is_replaced() throws Exception {
    Recorder other = new Recorder();
    GrpcTransport two = new GrpcTransport(GrpcTransportConfig.builder("c", 2, BIND).build());
    two.start(other);
    try (RoundTripProxy link = new RoundTripProxy(two.port())) {
      GrpcTransport one =
          new GrpcTransport(
              GrpcTransportConfig.builder("c", 1, BIND)
                  .peers(Map.of(2L, new PeerAddress(GrpcNodes.HOST, link.port())))
                  .keepAlive(Duration.ofHours(1))
                  .build());
      transport = one;
      one.start(receiver);
      sendUntilReceived(one, other, List.of(MESSAGE, ENTRIES_MESSAGE));
      link.silence();
      sendUntilReceived(
          one, other, List.of(new Message.TermIsOver(2), new Message.AppendAck(2, 1, 1, 1)));
    } finally {
      two.close();
    }
  }

  /** Repeats the messages as a leader does, because those on a failed connection are lost. */
  private static void sendUntilReceived(GrpcTransport from, Recorder to, List<Message> messages) {
    await()
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(() -> {
          messages.forEach(each -> from.send(0, 2, each, 0));
          assertThat(List.copyOf(to.received))
              .extracting(Recorder.Received::message)
              .containsAll(messages);
        });
  }

  @Test
  void a_broken_stream_is_reported_even_to_groups_that_have_stopped_sending() throws Exception {
    Recorder other = new Recorder();
    GrpcTransport two = new GrpcTransport(GrpcTransportConfig.builder("c", 2, BIND).build());
    try {
      two.start(other);
      Map<Long, PeerAddress> peers = Map.of(2L, new PeerAddress(GrpcNodes.HOST, two.port()));
      GrpcTransport one = start(peers, Duration.ofMinutes(1));
      one.send(7, 2, MESSAGE, 0);
      assertThat(other.next().message()).isEqualTo(MESSAGE);
    } finally {
      two.close();
    }
    assertThat(receiver.nextLost()).isEqualTo(new Recorder.Lost(7, 2));
  }

  @Test
  void a_corrupt_frame_closes_the_stream_and_is_not_delivered() throws Exception {
    GrpcTransport one = start(Map.of(), Duration.ofSeconds(5));
    FrameWriter writer = new FrameWriter();
    writer.add(0, MESSAGE, FrameWriter.bytesOf(MESSAGE));
    byte[] frame = new byte[writer.available()];
    writer.seal().drainTo(new ArrayOutputStream(frame));
    assertThat(status(one, frame).getCode()).isEqualTo(Status.Code.OK);
    assertThat(receiver.next().message()).isEqualTo(MESSAGE);
    frame[frame.length - 1] ^= 1;
    Status damaged = status(one, frame);
    assertThat(damaged.getCode()).isEqualTo(Status.Code.DATA_LOSS);
    assertThat(damaged.getDescription()).contains("checksum");
    assertThat(receiver.received).isEmpty();
  }

  @Test
  void a_snapshot_that_ends_early_is_not_completed() throws Exception {
    MemorySnapshot copy = new MemorySnapshot(10);
    receiver.sinks = asked -> copy.sink(offset -> {});
    GrpcTransport one = start(Map.of(), Duration.ofSeconds(5));
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(GrpcNodes.HOST, one.port()).usePlaintext().build();
    try {
      CompletableFuture<Status> ended = new CompletableFuture<>();
      ClientCall<InputStream, ByteBuffer> call =
          channel.newCall(Wire.SNAPSHOT, CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(ByteBuffer resumeAt) {
              call.halfClose();
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              ended.complete(status);
            }
          },
          headersFrom(2));
      call.request(2);
      SnapshotMark mark = new SnapshotMark(1, 1, Membership.of(1, 2));
      call.sendMessage(
          SnapshotWire.begin(
              new SnapshotWire.Begin(0, 10, new Message.InstallSnapshot(1, mark, 1))));
      assertThat(ended.get(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS).getCode())
          .isEqualTo(Status.Code.DATA_LOSS);
      assertThat(copy.completed).isFalse();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void a_client_with_missing_or_invalid_handshake_headers_is_rejected() throws Exception {
    GrpcTransport one = start(Map.of(), Duration.ofSeconds(5));
    Metadata good = headersFrom(2);
    assertThat(refusal(one, new Metadata())).isEqualTo(PeerRefusal.MALFORMED);
    for (Metadata.Key<String> key : List.of(Wire.FROM, Wire.TO, Wire.VERSION)) {
      for (String wrong : List.of("0", "-1", "99999999999999999999")) {
        Metadata headers = new Metadata();
        headers.merge(good);
        headers.discardAll(key);
        headers.put(key, wrong);
        assertThat(refusal(one, headers)).as(key + "=" + wrong).isEqualTo(PeerRefusal.MALFORMED);
      }
    }
    assertThat(refusal(one, headersFrom(1)))
        .as("the client claims the server's own node ID")
        .isEqualTo(PeerRefusal.CERTIFICATE);
  }

  private static @Nullable PeerRefusal refusal(GrpcTransport of, Metadata headers)
      throws Exception {
    CompletableFuture<Metadata> trailers = new CompletableFuture<>();
    stream(of, headers, new byte[0], (status, end) -> trailers.complete(end));
    return Handshake.refusal(trailers.get());
  }

  private static Status status(GrpcTransport of, byte[] frame) throws Exception {
    CompletableFuture<Status> status = new CompletableFuture<>();
    Metadata headers = headersFrom(2);
    stream(of, headers, frame, (end, trailers) -> status.complete(end));
    return status.get();
  }

  private interface CloseListener {
    void ended(Status status, Metadata trailers);
  }

  /** Sends one frame with a plain gRPC client, and waits for the stream to close. */
  private static void stream(GrpcTransport of, Metadata headers, byte[] frame, CloseListener end)
      throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(GrpcNodes.HOST, of.port()).usePlaintext().build();
    try {
      CompletableFuture<Void> ended = new CompletableFuture<>();
      ClientCall<InputStream, ByteBuffer> call = channel.newCall(Wire.ENTRIES, CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              end.ended(status, trailers);
              ended.complete(null);
            }
          },
          headers);
      call.request(1);
      call.sendMessage(Outgoing.of(ByteBuffer.wrap(frame)));
      call.halfClose();
      ended.get(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } finally {
      channel.shutdownNow();
    }
  }

  /** An output stream that writes into a given array. */
  private static final class ArrayOutputStream extends OutputStream {
    private final ByteBuffer target;

    ArrayOutputStream(byte[] target) {
      this.target = ByteBuffer.wrap(target);
    }

    @Override
    public void write(int value) {
      target.put((byte) value);
    }
  }

  /** Returns the headers with which a node of this release calls node 1. */
  private static Metadata headersFrom(long node) {
    return new Handshake("c", node, Wire.VERSION_MIN, Wire.VERSION_MAX, false).requestHeaders(1);
  }
}
