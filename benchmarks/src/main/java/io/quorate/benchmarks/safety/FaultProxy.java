package io.quorate.benchmarks.safety;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.harness.TcpProxy;
import io.quorate.harness.TcpProxy.Handler;
import io.quorate.harness.TcpProxy.Link;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A TCP proxy between an application and its database, which injects a fault when the client sends
 * a given text. Drivers and transaction managers therefore need no modification.
 */
final class FaultProxy implements AutoCloseable {
  private final TcpProxy proxy;
  private final List<Trigger> triggers = new CopyOnWriteArrayList<>();

  /** Blocks forwarding between {@link #freeze} and {@link #unfreeze}. */
  private volatile CountDownLatch frozen = new CountDownLatch(0);

  private record Trigger(String keyword, int nth, AtomicInteger matches, Handler fault) {}

  FaultProxy(int serverPort) throws IOException {
    proxy = new TcpProxy(serverPort, this::forwardRequests);
  }

  int port() {
    return proxy.port();
  }

  /**
   * Schedules a fault to be injected once.
   *
   * @param keyword the lower-case text to look for in data from clients
   * @param nth the match that triggers the fault, counted from 1 across all connections
   * @param fault runs before the matching data is forwarded; throws to drop it and disconnect
   */
  void injectAt(String keyword, int nth, Handler fault) {
    triggers.add(new Trigger(keyword, nth, new AtomicInteger(), fault));
  }

  /** Stops forwarding data from clients. */
  void freeze() {
    frozen = new CountDownLatch(1);
  }

  /**
   * Closes all existing connections, dropping their pending data, and resumes forwarding for new
   * ones.
   */
  void unfreeze() {
    proxy.links().forEach(Link::close);
    frozen.countDown();
  }

  /** Routes new connections to another server. */
  void redirect(int port) {
    proxy.redirect(port);
  }

  /** Drops the current request and disconnects the client, leaving the server's side half-open. */
  static void disconnectClient(Link link) throws IOException {
    link.muted = true;
    link.client.close();
    throw new IOException("request dropped by the fault proxy");
  }

  /** Closes the server's side of all half-open connections. */
  void closeHalfOpen() {
    proxy.links().stream().filter(link -> link.muted).forEach(Link::close);
  }

  /**
   * Sends the client a connection pooler's error and disconnects it. The current request still
   * reaches the server.
   */
  static void respondWithError(Link link) throws IOException {
    byte[] fields = "SERROR\0CXX000\0Munable to read data from the server\0\0".getBytes(ISO_8859_1);
    ByteBuffer error = ByteBuffer.allocate(fields.length + 5);
    error.put((byte) 'E').putInt(fields.length + 4).put(fields);
    link.client.getOutputStream().write(error.array());
    link.client.close();
  }

  private void forwardRequests(Link link) throws Exception {
    String before = "";
    try {
      for (byte[] chunk = link.read(); chunk.length > 0; chunk = link.read()) {
        String received = new String(chunk, ISO_8859_1).toLowerCase(Locale.ROOT);
        fireTriggers(link, before, received);
        before = received;
        frozen.await();
        link.server.getOutputStream().write(chunk);
      }
    } finally {
      if (!link.muted) {
        link.close();
      }
    }
  }

  private void fireTriggers(Link link, String before, String received) throws Exception {
    for (Trigger trigger : triggers) {
      // Include the end of the previous chunk, because a keyword may span two reads.
      int overlap = Math.min(trigger.keyword().length() - 1, before.length());
      String text = before.substring(before.length() - overlap) + received;
      if (text.contains(trigger.keyword())
          && trigger.matches().incrementAndGet() == trigger.nth()) {
        trigger.fault().handle(link);
      }
    }
  }

  @Override
  public void close() throws IOException {
    proxy.close();
  }
}
