package io.quorate.raft.transport.grpc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A TCP proxy that simulates a network partition that has just healed. Existing connections stay
 * silent, as they do while TCP backs off its retransmissions, but new connections work.
 */
final class PartitionProxy implements AutoCloseable {
  private static final int BUFFER_BYTES = 16 << 10;

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final int target;
  private final AtomicInteger cuts = new AtomicInteger();

  PartitionProxy(int target) throws IOException {
    this.target = target;
    Thread.ofVirtual().start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Silently discards all further traffic on the existing connections. */
  void cutAndHeal() {
    cuts.incrementAndGet();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
        int generation = cuts.get();
        Thread.ofVirtual().start(() -> forward(client, server, generation));
        Thread.ofVirtual().start(() -> forward(server, client, generation));
      } catch (IOException e) {
        // The listener was closed, which ends the loop.
      }
    }
  }

  private void forward(Socket from, Socket to, int generation) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try (from;
        to) {
      for (int read = from.getInputStream().read(buffer);
          read >= 0;
          read = from.getInputStream().read(buffer)) {
        if (cuts.get() == generation) {
          to.getOutputStream().write(buffer, 0, read);
        }
      }
    } catch (IOException e) {
      // One side disconnected, and both sockets are now closed.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
