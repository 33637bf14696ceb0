package io.quorate.raft.internal.grpc;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.quorate.raft.core.Message;
import io.quorate.raft.core.StartMessage;
import io.quorate.raft.internal.codec.StartCodec;
import io.quorate.raft.transport.Receiver;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import io.quorate.raft.transport.grpc.PeerRefusal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream of messages to another node, on a connection of its own.
 *
 * <pre>
 *         message queued            headers received
 *   idle ─────────────────▶ connecting ─────────────▶ open
 *    ▲                          │                      │
 *    └────── failed: the queue is dropped, backoff ────┘
 * </pre>
 *
 * <p>Any thread may queue messages; everything else runs on one event loop. The loop writes the
 * queued messages into frames as long as gRPC is ready, and continues when it is ready again: no
 * message waits for a timer. An unreachable node costs one attempt per backoff interval, and none
 * while there are no messages for it.
 */
final class PeerStream {
  private static final Logger log = LoggerFactory.getLogger(PeerStream.class);

  /** A queued message. Exactly one of {@code message} and {@code start} is non-null. */
  private record QueuedMessage(
      int group, @Nullable Message message, @Nullable StartMessage start, long stamp, int bytes) {}

  private final GrpcTransportConfig config;
  private final Net net;
  private final Handshake handshake;
  private final Receiver receiver;
  private final long node;
  private final PeerAddress address;
  private final EventLoop loop;
  private final MethodDescriptor<InputStream, ByteBuffer> method;
  private final long bytesMax;

  private final Queue<QueuedMessage> waiting = new ConcurrentLinkedQueue<>();

  /** The total size of the queued messages, which is limited by {@link #bytesMax}. */
  private final AtomicLong waitingBytes = new AtomicLong();

  /** Whether {@link #drain} is already scheduled on the event loop. */
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /** The groups whose loss of messages was reported since the queue was last empty. */
  private final Set<Integer> lost = ConcurrentHashMap.newKeySet();

  private volatile @Nullable PeerRefusal refusal;

  // The fields below are used on the loop only.
  private final FrameWriter frame = new FrameWriter();

  /** Null if the connection is not probed. */
  private final @Nullable KeepAlive keepAlive;

  /** The groups that have sent a message on the open stream. */
  private final BitSet used = new BitSet();

  private @Nullable ManagedChannel channel;
  private @Nullable ClientCall<InputStream, ByteBuffer> stream;
  private @Nullable Future<?> timeout;
  private boolean open;

  /** The number of streams that were opened so far. */
  private long streams;

  private boolean closed;
  private long openedNanos;
  private int failures;
  private long notBeforeNanos;

  /**
   * Creates a stream, which connects when the first message is sent.
   *
   * @param onDead called on the event loop when a keep-alive probe times out; null to disable
   *     probes
   */
  PeerStream(
      PeerContext context,
      MethodDescriptor<InputStream, ByteBuffer> method,
      long bytesMax,
      @Nullable Runnable onDead) {
    this.config = context.config();
    this.net = context.net();
    this.handshake = context.handshake();
    this.receiver = context.receiver();
    this.node = context.node();
    this.address = context.address();
    this.loop = context.loop();
    this.method = method;
    this.bytesMax = bytesMax;
    this.notBeforeNanos = config.ticker().nanos();
    this.keepAlive = onDead == null ? null : new KeepAlive(config, this::later, onDead);
  }

  /** Queues a message, or drops it if it is too large or the queue is full. Thread-safe. */
  void send(int group, Message message, long stamp) {
    int bytes = FrameWriter.bytesOf(message);
    if (bytes > config.messageBytesMax()) {
      if (reportLoss(group)) {
        log.error(
            "message.too-large to={} group={} bytes={} bytesMax={}",
            Long.toUnsignedString(node),
            group,
            bytes,
            config.messageBytesMax());
      }
    } else {
      queue(new QueuedMessage(group, message, null, stamp, bytes));
    }
  }

  /** Queues a message of the start handshake, or drops it if the queue is full. Thread-safe. */
  void send(int group, StartMessage message, long stamp) {
    queue(new QueuedMessage(group, null, message, stamp, FrameWriter.START_BYTES_MAX));
  }

  private void queue(QueuedMessage next) {
    if (waitingBytes.addAndGet(next.bytes) > bytesMax) {
      waitingBytes.addAndGet(-next.bytes);
      reportLoss(next.group);
    } else {
      waiting.add(next);
      if (scheduled.compareAndSet(false, true)) {
        onLoop(this::drain);
      }
    }
  }

  /** The number of bytes that are queued. */
  long waitingBytes() {
    return waitingBytes.get();
  }

  /** The reason why the node refused the last attempt; {@code null} if it did not. */
  @Nullable PeerRefusal refusal() {
    return refusal;
  }

  /**
   * Reports a loss to the group, if it is the first one since the queue was last empty; returns
   * whether it was.
   */
  private boolean reportLoss(int group) {
    boolean first = lost.add(group);
    if (first) {
      // Deferred, because the receiver may call send, which must not re-enter this stream while
      // its state is being updated.
      later(() -> notifyUnreachable(group));
    }
    return first;
  }

  private void notifyUnreachable(int group) {
    if (!closed) {
      receiver.unreachable(group, node);
    }
  }

  /**
   * Runs a task on the event loop, directly if the caller is already on it. The task is dropped if
   * the loop has shut down.
   */
  private void onLoop(Runnable task) {
    if (loop.inEventLoop()) {
      task.run();
    } else {
      later(task);
    }
  }

  private void later(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException gone) {
      log.debug("lane.closed to={}", node);
    }
  }

  private void drain() {
    scheduled.set(false);
    if (closed || (stream == null && !waiting.isEmpty() && !connect())) {
      dropQueued();
      return;
    }
    ClientCall<InputStream, ByteBuffer> current = stream;
    if (current == null || !open) {
      return;
    }
    try {
      while (current.isReady() && fill()) {
        current.sendMessage(frame.seal());
        frame.clear();
      }
    } catch (RuntimeException e) {
      log.error("lane.failed to={} method={}", node, method.getBareMethodName(), e);
      frame.clear();
      current.cancel("a message could not be written", e);
      return;
    }
    if (!lost.isEmpty() && waiting.isEmpty()) {
      lost.clear();
    }
    if (keepAlive != null && channel != null) {
      keepAlive.probeIfDue(channel);
    }
  }

  /** Fills the frame with queued messages; returns whether there were any. */
  private boolean fill() {
    int bytes = 0;
    for (QueuedMessage next = waiting.peek();
        next != null && (bytes == 0 || bytes + next.bytes <= config.frameBytes());
        next = waiting.peek()) {
      waiting.remove();
      waitingBytes.addAndGet(-next.bytes);
      bytes += next.bytes + frame.stamp(next.stamp);
      used.set(next.group);
      if (next.message != null) {
        frame.add(next.group, next.message, next.bytes);
      } else if (next.start != null) {
        frame.add(next.group, StartCodec.encode(next.start));
      }
    }
    return bytes > 0;
  }

  private void dropQueued() {
    for (QueuedMessage next = waiting.poll(); next != null; next = waiting.poll()) {
      waitingBytes.addAndGet(-next.bytes);
      reportLoss(next.group);
    }
  }

  /**
   * The connection of this stream, for calls; {@code null} during the backoff. On the loop only.
   */
  @Nullable ManagedChannel connection() {
    return closed || (stream == null && !connect()) ? null : channel;
  }

  /** Starts to connect; returns false during the backoff. */
  private boolean connect() {
    if (config.ticker().nanos() - notBeforeNanos < 0) {
      return false;
    }
    try {
      ManagedChannel next = net.open(node, address, loop);
      channel = next;
      ClientCall<InputStream, ByteBuffer> call =
          next.newCall(method, CallOptions.DEFAULT.withOnReadyThreshold(config.frameBytes()));
      stream = call;
      long streamId = ++streams;
      timeout =
          loop.schedule(() -> timedOut(streamId), config.connectTimeout().toNanos(), NANOSECONDS);
      call.start(new Listener(streamId), handshake.requestHeaders(node));
      call.request(1);
      return true;
    } catch (IOException | RuntimeException e) {
      failed(Status.UNAVAILABLE.withDescription("no connection could be made").withCause(e), null);
      return false;
    }
  }

  private void timedOut(long streamId) {
    ClientCall<?, ?> current = stream;
    if (current != null && streamId == streams && !open) {
      current.cancel("not reached in " + config.connectTimeout(), null);
    }
  }

  private void opened(Metadata headers) {
    ClientCall<?, ?> current = stream;
    if (current != null && handshake.chosen(headers) == 0) {
      current.cancel("the node chose an unsupported version of the wire format", null);
      return;
    }
    open = true;
    openedNanos = config.ticker().nanos();
    refusal = null;
    cancelTimeout();
    log.info(
        "peer.reached node={} address={} stream={}",
        Long.toUnsignedString(node),
        address,
        method.getBareMethodName());
    drain();
  }

  private void cancelTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
      timeout = null;
    }
  }

  private void failed(Status status, @Nullable Metadata trailers) {
    long now = config.ticker().nanos();
    boolean wasStable = open && now - openedNanos > config.reconnect().cap().toNanos();
    failures = wasStable ? 1 : failures + 1;
    long backoffNanos =
        config.reconnect().pauseAfter(failures, config.node() * 31 + node).toNanos();
    notBeforeNanos = now + backoffNanos;
    PeerRefusal before = refusal;
    refusal = Handshake.refusal(trailers);
    if (!closed && (failures == 1 || open || refusal != before)) {
      log.warn(
          "peer.lost node={} address={} stream={} status={} refusal={}",
          Long.toUnsignedString(node),
          address,
          method.getBareMethodName(),
          // Status.toString would include the stack trace of the cause.
          status.withCause(null) + (status.getCause() == null ? "" : " " + status.getCause()),
          refusal);
    }
    open = false;
    stream = null;
    cancelTimeout();
    if (channel != null) {
      net.release(channel);
      channel = null;
    }
    used.stream().forEach(this::reportLoss);
    used.clear();
    dropQueued();
  }

  /** Closes a dead connection; the next message opens a new one. On the loop. */
  void resetConnection() {
    ClientCall<?, ?> current = stream;
    if (current != null && open) {
      current.cancel("no response on the connection within " + config.connectTimeout(), null);
    }
  }

  /** Closes the stream and drops the queued messages. */
  void close() {
    onLoop(() -> {
      closed = true;
      ClientCall<?, ?> current = stream;
      if (current != null) {
        current.cancel("closed", null);
      }
      dropQueued();
    });
  }

  private final class Listener extends ClientCall.Listener<ByteBuffer> {
    private final long streamId;

    Listener(long streamId) {
      this.streamId = streamId;
    }

    private void ifCurrent(Runnable task) {
      onLoop(() -> {
        if (stream != null && streamId == streams) {
          task.run();
        }
      });
    }

    @Override
    public void onHeaders(Metadata headers) {
      ifCurrent(() -> opened(headers));
    }

    @Override
    public void onReady() {
      ifCurrent(PeerStream.this::drain);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ifCurrent(() -> failed(status, trailers));
    }
  }
}
