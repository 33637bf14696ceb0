package com.example.failover;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/** TCP proxies on loopback that carry all traffic between nodes, and can partition them. */
final class Network implements Closeable {
  static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  static final String HOST = LOOPBACK.getHostAddress();

  private final Set<Integer> isolated = ConcurrentHashMap.newKeySet();
  private final List<ServerSocket> proxies = new ArrayList<>();
  private final List<ServerSocket> reservations = new ArrayList<>();

  /** Returns a free port, and holds it until {@link #releasePorts} so that no proxy takes it. */
  int reservePort() throws IOException {
    return listen(reservations).getLocalPort();
  }

  void releasePorts() throws IOException {
    for (ServerSocket socket : reservations) {
      socket.close();
    }
  }

  /**
   * Opens a proxy for a port of the receiving node, and returns the proxy's own port.
   *
   * @param sender identifies the node that opened a connection
   */
  int proxy(ToIntFunction<Socket> sender, int receiver, int port) throws IOException {
    ServerSocket proxy = listen(proxies);
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          Socket socket = proxy.accept();
          int from = sender.applyAsInt(socket);
          BooleanSupplier cut = () -> isolated.contains(from) || isolated.contains(receiver);
          Thread.startVirtualThread(() -> connect(socket, port, cut));
        }
      } catch (IOException closed) {
        // The experiment is over.
      }
    });
    return proxy.getLocalPort();
  }

  /**
   * Discards every byte that is sent to or by the node from now on. Nothing stays in a buffer to be
   * delivered later, and connections remain open, so the nodes notice only through their timeouts.
   */
  void isolate(int node) {
    isolated.add(node);
  }

  private static ServerSocket listen(List<ServerSocket> owner) throws IOException {
    var socket = new ServerSocket(0, 50, LOOPBACK);
    owner.add(socket);
    return socket;
  }

  private static void connect(Socket sender, int port, BooleanSupplier cut) {
    try (sender;
        var receiver = new Socket(LOOPBACK, port)) {
      Thread.startVirtualThread(() -> copy(receiver, sender, cut));
      copy(sender, receiver, cut);
    } catch (IOException down) {
      // The receiver is not running. The sender sees its connection close, and reconnects.
    }
  }

  private static void copy(Socket from, Socket to, BooleanSupplier cut) {
    byte[] buffer = new byte[8192];
    try (to) {
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        if (!cut.getAsBoolean()) {
          to.getOutputStream().write(buffer, 0, count);
        }
      }
    } catch (IOException closed) {
      // One side has closed the connection, and the other side has now been closed too.
    }
  }

  @Override
  public void close() throws IOException {
    releasePorts();
    for (ServerSocket proxy : proxies) {
      proxy.close();
    }
  }
}
