package io.quorate.harness;

import io.quorate.harness.TcpProxy.Link;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A TCP proxy on loopback that counts round trips and can delay one request. Thread-safe. */
public final class RoundTripProxy implements AutoCloseable {
  private final TcpProxy proxy;
  private final AtomicInteger roundTrips = new AtomicInteger();
  private final AtomicReference<@Nullable Delayed> next = new AtomicReference<>();

  /** A request that is still in the network, although its client has been disconnected. */
  public static final class Delayed {
    private final int bytesWithheld;
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<Link> link = new CompletableFuture<>();
    private final Runnable beforeDisconnect;

    private Delayed(int bytesWithheld, Runnable beforeDisconnect) {
      this.bytesWithheld = bytesWithheld;
      this.beforeDisconnect = beforeDisconnect;
    }

    /** Delivers the rest of the request, and waits until the server has closed the connection. */
    public void deliver() {
      released.complete(null);
      link.join().closed.join();
    }
  }

  public RoundTripProxy(int serverPort) throws IOException {
    proxy = new TcpProxy(serverPort, this::forwardRequests);
  }

  /** Returns the port for clients. */
  public int port() {
    return proxy.port();
  }

  /**
   * Returns the number of round trips. One begins with a client's first data, and whenever the
   * client sends again after a response.
   */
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
    proxy.links().forEach(link -> link.muted = true);
  }

  private void forwardRequests(Link link) throws IOException {
    try {
      for (byte[] request = link.read(); request.length > 0; request = link.read()) {
        if (link.answered.getAndSet(false)) {
          roundTrips.incrementAndGet();
        }
        Delayed fault = next.getAndSet(null);
        if (fault != null) {
          delay(link, fault, request);
          return;
        }
        if (!link.muted) {
          link.server.getOutputStream().write(request);
        }
      }
    } finally {
      link.server.shutdownOutput();
    }
  }

  private static void delay(Link link, Delayed fault, byte[] request) throws IOException {
    link.muted = true;
    fault.link.complete(link);
    int sent = Math.max(0, request.length - fault.bytesWithheld);
    link.server.getOutputStream().write(request, 0, sent);
    fault.beforeDisconnect.run();
    link.client.close();
    fault.released.join();
    link.server.getOutputStream().write(request, sent, request.length - sent);
  }

  @Override
  public void close() throws IOException {
    proxy.close();
  }
}
