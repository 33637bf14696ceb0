package io.quorate.raftsim.internal.soak.link;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A TCP proxy for the link from one node to another: it forwards connections on its port to the
 * target, as its {@link LinkState} allows. A fault affects both directions of a connection.
 *
 * <p>Thread-safe. Uses three virtual threads for each connection.
 */
public final class LinkProxy implements AutoCloseable {
  private static final int CHUNK_BYTES = 16 << 10;
  private static final int CONNECT_MILLIS = 2_000;

  private final ServerSocket listener;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  /** Guarded by the lock. */
  private LinkState state = LinkState.OPEN;

  /** Guarded by the lock. */
  private int target;

  /**
   * Listens on a free port of the loopback address. Without a target it closes new connections.
   *
   * @throws IOException if there is no free port
   */
  public LinkProxy() throws IOException {
    listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::accept);
  }

  /** Returns the port on which this proxy listens. */
  public int port() {
    return listener.getLocalPort();
  }

  /** Sets the target of new connections: a port of the loopback address, or 0 for none. */
  public void target(int port) {
    lock.lock();
    try {
      target = port;
    } finally {
      lock.unlock();
    }
  }

  /** Sets the state of the link. */
  public void set(LinkState now) {
    lock.lock();
    try {
      state = now;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    if (now instanceof LinkState.Cut) {
      sockets.forEach(LinkProxy::close);
    }
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket from = listener.accept();
        sockets.add(from);
        Thread.ofVirtual().start(() -> join(from));
      } catch (IOException e) {
        // Either the listener was closed, which ends the loop, or one connection failed, which the
        // client retries.
      }
    }
  }

  private void join(Socket from) {
    Socket to = new Socket();
    sockets.add(to);
    try (from;
        to) {
      int port = port(from);
      if (port == 0) {
        return;
      }
      to.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_MILLIS);
      from.setTcpNoDelay(true);
      to.setTcpNoDelay(true);
      Thread back = Thread.ofVirtual().start(() -> pump(to, from));
      pump(from, to);
      back.join();
    } catch (IOException e) {
      // The target does not listen: the client's connection is closed.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      sockets.remove(from);
      sockets.remove(to);
    }
  }

  /** The target port of a new connection; 0 if it must be closed. */
  private int port(Socket from) {
    lock.lock();
    try {
      return from.isClosed() || state instanceof LinkState.Cut ? 0 : target;
    } finally {
      lock.unlock();
    }
  }

  /** Forwards one direction of a connection; when it ends, the other one is closed too. */
  private void pump(Socket from, Socket to) {
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      byte[] chunk = new byte[CHUNK_BYTES];
      for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
        if (!mayPass(from)) {
          return;
        }
        out.write(chunk, 0, read);
      }
    } catch (IOException e) {
      // One side disconnected, and both sockets are now closed.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits as the state of the link requires; returns false if the connection is cut meanwhile. */
  private boolean mayPass(Socket from) throws InterruptedException {
    lock.lock();
    try {
      long waitedNanos = 0;
      while (!from.isClosed()) {
        switch (state) {
          case LinkState.Open open -> {
            return true;
          }
          case LinkState.Cut cut -> {
            return false;
          }
          case LinkState.Stalled stalled -> changed.await();
          case LinkState.Late late -> {
            long left = late.by().toNanos() - waitedNanos;
            if (left <= 0) {
              return true;
            }
            waitedNanos += left - changed.awaitNanos(left);
          }
        }
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is being discarded, so a failure to close it is harmless.
    }
  }

  /** Closes all connections and stops listening. */
  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      // No new connection is possible anyway.
    }
    set(LinkState.CUT);
  }
}
