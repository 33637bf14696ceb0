package io.quorate.gateway.internal.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

/** A server on loopback that records the requests it gets, and responds as a script says. */
final class RawUpstream implements AutoCloseable {
  /** Handles one request. */
  interface Script {
    void run(Wire.Message request, Wire wire) throws Exception;
  }

  final BlockingQueue<Wire.Message> requests = new LinkedBlockingQueue<>();
  final List<Wire> connections = new CopyOnWriteArrayList<>();

  /** Gets a permit whenever a connection has ended. */
  final Semaphore closed = new Semaphore(0);

  volatile Script script;

  /** If false, requests are recorded by their heads, and the script reads the bodies. */
  volatile boolean readsBodies = true;

  private final ServerSocket listener;
  private final Thread acceptor;

  /** Starts a server that responds with its name. */
  RawUpstream(String name) throws IOException {
    this(name, 0);
  }

  RawUpstream(String name, int port) throws IOException {
    this(name, new ServerSocket(port, 200, InetAddress.getLoopbackAddress()));
  }

  RawUpstream(String name, ServerSocket listener) {
    this.listener = listener;
    script = (request, wire) -> wire.respond(200, name);
    acceptor = Thread.ofVirtual().start(this::accept);
  }

  private void accept() {
    try {
      while (true) {
        Wire wire = new Wire(listener.accept());
        connections.add(wire);
        Thread.ofVirtual().start(() -> serve(wire));
      }
    } catch (IOException stopped) {
      // The listener has been closed.
    }
  }

  private void serve(Wire wire) {
    try (wire) {
      while (true) {
        Wire.Message request = readsBodies ? wire.read() : wire.head();
        requests.add(request);
        script.run(request, wire);
      }
    } catch (Exception ended) {
      closed.release();
    }
  }

  int port() {
    return listener.getLocalPort();
  }

  String url() {
    return "http://127.0.0.1:" + port();
  }

  /** Refuses new connections, and keeps serving the open ones. */
  void stopListening() throws IOException {
    listener.close();
    try {
      acceptor.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() throws IOException {
    stopListening();
    for (Wire each : connections) {
      each.close();
    }
  }
}
