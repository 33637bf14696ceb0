package io.quorate.raftsim.internal.net;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.StartMessage;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.internal.codec.MessageCodec;
import io.quorate.raft.internal.codec.StartCodec;
import io.quorate.raft.transport.SnapshotBytes;
import io.quorate.raft.transport.SnapshotSink;
import io.quorate.raftsim.internal.world.World;
import io.quorate.raftsim.net.NetworkHabits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages between nodes, and loses, repeats, delays and reorders them.
 *
 * <p>In the <em>start handshake</em>, a node that has just started exchanges boot numbers
 * (incarnation numbers) with its peers, to detect whether it has lost data. A <em>stamp</em> is the
 * encoded cluster ID that a node attaches to its messages.
 */
public final class SimNetwork {
  private static final int CHUNK_BYTES = 256;

  private final World world;
  private final SplittableRandom random;
  private final TreeMap<Long, Endpoint> endpoints = new TreeMap<>();
  private final Links links = new Links();
  private NetworkHabits settings;
  private long sent;

  /** Whether messages pass through the codec of the real transport, which takes longer. */
  private final boolean isEncoding;

  private final Map<Long, Consumer<Message.InstallSnapshot>> observers = new HashMap<>();
  private long snapshotsHeldUntil;
  private Runnable onHeld = () -> {};

  /** A network without nodes. */
  public SimNetwork(World world, NetworkHabits settings) {
    this.world = world;
    this.settings = settings;
    random = world.stream("network");
    isEncoding = random.nextBoolean();
  }

  /** The links between the nodes. */
  public Links links() {
    return links;
  }

  /** How many messages were sent. */
  public long sent() {
    return sent;
  }

  /** Sets the network's fault probabilities and latencies. */
  public void behave(NetworkHabits other) {
    settings = other;
  }

  /**
   * Delays every snapshot transfer that starts before {@code untilNanos} until that time, and calls
   * {@code held} for each.
   */
  public void holdSnapshots(long untilNanos, Runnable held) {
    snapshotsHeldUntil = untilNanos;
    onHeld = held;
  }

  /** Sets the observer of all snapshot transfers to a node. */
  public void watchSnapshots(long node, Consumer<Message.InstallSnapshot> observer) {
    observers.put(node, observer);
  }

  /** Adds a node. */
  public void join(long node, Endpoint endpoint) {
    endpoints.put(node, endpoint);
  }

  /** Sends a message, or loses it. */
  public void send(long from, long to, Message message) {
    send(from, to, message, IdentityStamp.ABSENT);
  }

  void send(long from, long to, Message message, long stamp) {
    // Sometimes cut the inbound links of a leader that is transferring its leadership.
    if (message instanceof Message.TimeoutNow && random.nextDouble() < settings.deafLeaver()) {
      cutInboundLinks(from);
    }
    Message received =
        isEncoding ? checkRoundTrip(message, MessageCodec.decode(encode(message))) : message;
    send(from, to, message.term(), target -> target.deliver(from, received, stamp));
  }

  /** Sends a message of the start handshake, or loses it. */
  public void send(long from, long to, StartMessage message) {
    send(from, to, message, IdentityStamp.ABSENT);
  }

  void send(long from, long to, StartMessage message, long stamp) {
    StartMessage received =
        isEncoding
            ? checkRoundTrip(message, StartCodec.decode(StartCodec.encode(message)))
            : message;
    send(from, to, message.term(), target -> target.deliver(from, received, stamp));
  }

  private void send(long from, long to, long term, Consumer<Endpoint> delivery) {
    sent++;
    boolean lost = random.nextDouble() < settings.loss();
    boolean twice = random.nextDouble() < settings.duplicate();
    if (lost || !links.isOpen(from, to)) {
      world.note("lost", from, to, term);
      // Sometimes notify the sender that the message was lost.
      if (random.nextDouble() < settings.told()) {
        Endpoint sender = endpoints.get(from);
        if (sender != null) {
          world.after(delay(), () -> sender.unreachable(to));
        }
      }
      return;
    }
    scheduleDelivery(from, to, delivery);
    if (twice) {
      scheduleDelivery(from, to, delivery);
    }
  }

  private static ByteBuffer encode(Message message) {
    ByteBuffer bytes = ByteBuffer.allocate(MessageCodec.encodedBytes(message));
    MessageCodec.encode(message, bytes);
    return bytes.flip();
  }

  private <T> T checkRoundTrip(T message, T decoded) {
    if (!decoded.equals(message)) {
      world.violate("codec", "%s is decoded as %s".formatted(message, decoded));
    }
    return decoded;
  }

  /**
   * Cuts a node off from all messages, so that it still believes it is the leader after another one
   * was elected.
   */
  private void cutInboundLinks(long node) {
    for (long other : endpoints.keySet()) {
      links.cut(other, node);
    }
    world.note("deaf", node, 0, 0);
    world.after(
        (long) (-Math.log(1 - random.nextDouble()) * 2 * settings.lateNanos()), links::heal);
  }

  private void scheduleDelivery(long from, long to, Consumer<Endpoint> delivery) {
    Endpoint target = endpoints.get(to);
    if (target == null) {
      return;
    }
    world.after(
        delay(),
        () -> {
          if (links.isOpen(from, to)) {
            delivery.accept(target);
          }
        });
  }

  private long delay() {
    long mean =
        random.nextDouble() < settings.late() ? settings.lateNanos() : settings.delayNanos();
    return (long) (-Math.log(1 - random.nextDouble()) * mean) + 10_000;
  }

  /** Transfers a snapshot, piece by piece; returns whether all of it has arrived. */
  CompletableFuture<Boolean> transferSnapshot(
      long from, long to, Message.InstallSnapshot install, SnapshotBytes bytes) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Endpoint target = endpoints.get(to);
    observers.getOrDefault(to, any -> {}).accept(install);
    checkRoundTrip(install, MessageCodec.decode(encode(install)));
    long held = Math.max(0, snapshotsHeldUntil - world.nowNanos());
    if (held > 0) {
      onHeld.run();
    }
    world.after(held + delay(), () -> new Transfer(from, to, install, bytes, done).begin(target));
    return done;
  }

  private final class Transfer {
    private final long from;
    private final long to;
    private final Message.InstallSnapshot install;
    private final SnapshotBytes bytes;
    private final CompletableFuture<Boolean> done;
    private long targetIncarnation;
    private long offset;

    Transfer(
        long from,
        long to,
        Message.InstallSnapshot install,
        SnapshotBytes bytes,
        CompletableFuture<Boolean> done) {
      this.from = from;
      this.to = to;
      this.install = install;
      this.bytes = bytes;
      this.done = done;
    }

    void begin(@Nullable Endpoint target) {
      SnapshotSink sink =
          target == null || !links.isOpen(from, to) || !target.acceptsSnapshotFrom(from)
              ? null
              : target.snapshot(install);
      if (target == null || sink == null) {
        end(false);
        return;
      }
      targetIncarnation = target.starts();
      try {
        offset = sink.resumeAt();
      } catch (IOException e) {
        end(false);
        return;
      }
      chunk(target, sink);
    }

    private void chunk(Endpoint target, SnapshotSink sink) {
      boolean disconnected = target.starts() != targetIncarnation || !links.isOpen(from, to);
      if (disconnected || random.nextDouble() < settings.brokenTransfer()) {
        sink.abort();
        end(false);
        return;
      }
      try {
        if (offset >= bytes.size()) {
          sink.complete();
          world.note("snapshot", from, to, install.mark().index());
          target.deliver(from, install);
          end(true);
          return;
        }
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        offset += bytes.read(chunk, offset);
        chunk.flip();
        sink.write(chunk, offset - chunk.remaining());
      } catch (IOException e) {
        sink.abort();
        end(false);
        return;
      }
      world.after(delay(), () -> chunk(target, sink));
    }

    private void end(boolean delivered) {
      try {
        bytes.close();
      } catch (IOException e) {
        world.note("close", from, to, 0);
      }
      world.after(delay(), () -> done.complete(delivered));
    }
  }
}
