package io.quorate.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A TCP proxy on loopback that counts round trips and can delay one request. Thread-safe. */
public final class RoundTripProxy implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 << 10;

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final int serverPort;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicInteger roundTrips = new AtomicInteger();
  private final AtomicInteger generation = new AtomicInteger();
  private final AtomicReference<@Nullable Delayed> next = new AtomicReference<>();

  /** A request that is still in the network, although its client has been disconnected. */
  public static final class Delayed {
    private final int bytesWithheld;
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<Void> processed = new CompletableFuture<>();
    private final Runnable beforeDisconnect;

    private Delayed(int bytesWithheld, Runnable beforeDisconnect) {
      this.bytesWithheld = bytesWithheld;
      this.beforeDisconnect = beforeDisconnect;
    }

    /** Delivers the rest of the request, and waits until the server has closed the connection. */
    public void deliver() {
      released.complete(null);
      processed.join();
    }
  }

  public RoundTripProxy(int serverPort) throws IOException {
    this.serverPort = serverPort;
    start(this::accept);
  }

  /** Returns the port for clients. */
  public int port() {
    return listener.getLocalPort();
  }

  /** Returns how often a client has begun to send, at first or after a response. */
  public int roundTrips() {
    return roundTrips.get();
  }

  /**
   * Withholds up to that many bytes at the end of the next request, and disconnects its client. The
   * client must send the request in one write.
   */
  public Delayed delayNextRequest(int bytesWithheld, Runnable beforeDisconnect) {
    Delayed delayed = new Delayed(bytesWithheld, beforeDisconnect);
    next.set(delayed);
    return delayed;
  }

  /** Makes the present connections drop all data without closing. New ones work. */
  public void silence() {
    generation.incrementAndGet();
  }

  private void accept() throws IOException {
    while (true) {
      Link link = new Link(listener.accept(), new Socket(listener.getInetAddress(), serverPort));
      start(link::forwardRequests);
      start(link::forwardResponses);
    }
  }

  private final class Link {
    private final Socket client;
    private final Socket server;
    private final AtomicBoolean wasAnswered = new AtomicBoolean(true);
    private final int born = generation.get();
    private volatile @Nullable Delayed delayed;

    Link(Socket client, Socket server) throws IOException {
      this.client = client;
      this.server = server;
      for (Socket socket : Set.of(client, server)) {
        socket.setTcpNoDelay(true);
        sockets.add(socket);
      }
    }

    void forwardRequests() throws IOException {
      byte[] buffer = new byte[BUFFER_BYTES];
      try {
        for (int length; (length = client.getInputStream().read(buffer)) > 0; ) {
          if (wasAnswered.getAndSet(false)) {
            roundTrips.incrementAndGet();
          }
          Delayed fault = next.getAndSet(null);
          if (fault != null) {
            delay(fault, Arrays.copyOf(buffer, length));
            return;
          }
          if (born == generation.get()) {
            server.getOutputStream().write(buffer, 0, length);
          }
        }
      } finally {
        server.shutdownOutput();
      }
    }

    private void delay(Delayed fault, byte[] request) throws IOException {
      delayed = fault;
      int sent = Math.max(0, request.length - fault.bytesWithheld);
      server.getOutputStream().write(request, 0, sent);
      fault.beforeDisconnect.run();
      client.close();
      fault.released.join();
      server.getOutputStream().write(request, sent, request.length - sent);
    }

    void forwardResponses() throws IOException {
      byte[] buffer = new byte[BUFFER_BYTES];
      try (client;
          server) {
        for (int length; (length = server.getInputStream().read(buffer)) > 0; ) {
          if (delayed == null && born == generation.get()) {
            wasAnswered.set(true);
            client.getOutputStream().write(buffer, 0, length);
          }
        }
      } finally {
        Delayed fault = delayed;
        if (fault != null) {
          fault.processed.complete(null);
        }
      }
    }
  }

  private interface SocketLoop {
    void run() throws IOException;
  }

  private static void start(SocketLoop loop) {
    Runnable untilClosed =
        () -> {
          try {
            loop.run();
          } catch (IOException closed) {
            // Closing a socket ends its loops.
          }
        };
    Thread.ofPlatform().daemon().name("round-trip-proxy").start(untilClosed);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
