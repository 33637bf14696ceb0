package io.quorate.raftsim.internal.net;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.StartMessage;
import io.quorate.raft.transport.Receiver;
import io.quorate.raft.transport.SnapshotBytes;
import io.quorate.raft.transport.Transport;
import io.quorate.raft.transport.TransportException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * The transport of a running node in the simulated network.
 *
 * <p>In the <em>start handshake</em>, a node that has just started exchanges boot numbers
 * (incarnation numbers) with its peers, to detect whether it has lost data. A <em>stamp</em> is the
 * encoded cluster ID that a node attaches to its messages.
 */
public final class SimTransport implements Transport {

  /** Inspects messages before they are sent. */
  @FunctionalInterface
  public interface Gate {
    /** Whether the message may be sent. */
    boolean opens(long to, Message message);
  }

  /** Inspects messages of the start handshake before they are sent. */
  @FunctionalInterface
  public interface StartGate {
    /** Whether the message may be sent. */
    boolean opens(long to, StartMessage message);
  }

  private final SimNetwork network;
  private final long from;

  /** Called before each message is sent; may crash the node. */
  private final Gate gate;

  private final StartGate startGate;

  /**
   * Creates the transport of a node.
   *
   * @param gate inspects each message before it is sent
   */
  public SimTransport(SimNetwork network, long from, Gate gate) {
    this(network, from, gate, (to, message) -> true);
  }

  /**
   * Creates the transport of a node, with an additional gate for messages of the start handshake.
   */
  public SimTransport(SimNetwork network, long from, Gate gate, StartGate startGate) {
    this.network = network;
    this.from = from;
    this.gate = gate;
    this.startGate = startGate;
  }

  @Override
  public void start(Receiver receiver) {
    throw new IllegalStateException(
        "start() is not supported; register the node with SimNetwork.join()");
  }

  @Override
  public void send(int group, long to, Message message, long stamp) {
    if (gate.opens(to, message)) {
      network.send(from, to, message, stamp);
    }
  }

  @Override
  public void sendStart(int group, long to, StartMessage message, long stamp) {
    if (startGate.opens(to, message)) {
      network.send(from, to, message, stamp);
    }
  }

  @Override
  public CompletableFuture<Boolean> sendSnapshot(
      int group, long to, Message.InstallSnapshot install, SnapshotBytes snapshot) {
    if (!gate.opens(to, install)) {
      return new CompletableFuture<>();
    }
    return network.transferSnapshot(from, to, install, snapshot);
  }

  @Override
  public CompletableFuture<ByteBuffer> call(int group, long to, ByteBuffer question, long stamp) {
    return CompletableFuture.failedFuture(
        new TransportException(false, "calls are not simulated; nothing was sent", null));
  }

  @Override
  public void close() {
    // There is nothing to close.
  }
}
