package io.quorate.benchmarks.safety;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The network between a process and its database: passes on what both say, and lets something
 * happen at a word. Drivers and transaction managers stay as they are.
 */
final class FaultProxy implements AutoCloseable {
  private static final int CHUNK_BYTES = 1 << 16;

  private final ServerSocket door;
  private volatile int serverPort;
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private final List<Cue> cues = new CopyOnWriteArrayList<>();

  /** What happens at a word, before it is passed on. The sender waits meanwhile. */
  @FunctionalInterface
  interface Event {
    /**
     * Makes it happen.
     *
     * @throws IOException to have the word lost, with its connection
     */
    void on(Link link) throws IOException, InterruptedException, SQLException;
  }

  /** Open while all is well. */
  private volatile CountDownLatch frozen = new CountDownLatch(0);

  private record Cue(String word, int nth, AtomicInteger heard, Event event) {}

  FaultProxy(int serverPort) throws IOException {
    this.serverPort = serverPort;
    door = new ServerSocket();
    door.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    Thread.ofVirtual().name("wire").start(this::accept);
  }

  int port() {
    return door.getLocalPort();
  }

  /**
   * Lets something happen once.
   *
   * @param word in lower case, as part of what a client sends
   * @param nth at which time it is heard, from 1 on, on any link
   */
  void at(String word, int nth, Event event) {
    cues.add(new Cue(word, nth, new AtomicInteger(), event));
  }

  /** Nothing that clients say arrives any more. */
  void freeze() {
    frozen = new CountDownLatch(1);
  }

  /** What was on its way is lost, with its connections; new ones work. */
  void thaw() {
    links.forEach(Link::cut);
    frozen.countDown();
  }

  /** New connections lead to another server. */
  void redirect(int port) {
    serverPort = port;
  }

  private void accept() {
    while (!door.isClosed()) {
      try {
        Socket client = door.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        Link link = new Link(client, server);
        links.add(link);
        Thread.ofVirtual().start(link::listen);
        Thread.ofVirtual().start(link::answer);
      } catch (IOException closing) {
        // The listener is closed, or the server is unavailable: the client notices.
      }
    }
  }

  /** One connection. */
  final class Link {
    private final Socket client;
    private final Socket server;
    private volatile boolean halfOpen;

    private Link(Socket client, Socket server) {
      this.client = client;
      this.server = server;
    }

    /** By which the server knows this connection. */
    int serverSees() {
      return server.getLocalPort();
    }

    /** The client loses the connection and what it has just said; the server does not notice. */
    void loseClient() throws IOException {
      halfOpen = true;
      shut(client);
      throw new IOException("lost on its way");
    }

    /** The client gets a pooler's error and loses the connection; what it has said arrives. */
    void answerByError() throws IOException {
      byte[] fields =
          "SERROR\0CXX000\0Munable to read data from the server\0\0".getBytes(ISO_8859_1);
      client
          .getOutputStream()
          .write(
              ByteBuffer.allocate(fields.length + 5)
                  .put((byte) 'E')
                  .putInt(fields.length + 4)
                  .put(fields)
                  .array());
      shut(client);
    }

    /** Both lose it. */
    void cut() {
      halfOpen = false;
      shut(client);
      shut(server);
      links.remove(this);
    }

    private void listen() {
      String before = "";
      try (InputStream in = client.getInputStream()) {
        OutputStream out = server.getOutputStream();
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
          String said = new String(chunk, 0, read, ISO_8859_1).toLowerCase(Locale.ROOT);
          hear(before, said);
          before = said;
          frozen.await();
          out.write(chunk, 0, read);
          out.flush();
        }
      } catch (IOException | InterruptedException | SQLException lost) {
        // Whatever it was, both sides learn it below.
      }
      if (!halfOpen) {
        cut();
      }
    }

    private void hear(String before, String said)
        throws IOException, InterruptedException, SQLException {
      for (Cue cue : cues) {
        int overlap = Math.min(cue.word().length() - 1, before.length());
        String text = before.substring(before.length() - overlap) + said;
        if (text.contains(cue.word()) && cue.heard().incrementAndGet() == cue.nth()) {
          cue.event().on(this);
        }
      }
    }

    private void answer() {
      try (InputStream in = server.getInputStream()) {
        in.transferTo(client.getOutputStream());
      } catch (IOException gone) {
        // As above.
      }
      if (!halfOpen) {
        cut();
      }
    }
  }

  /** Now the server notices too. */
  void endHalfOpen() {
    links.stream().filter(link -> link.halfOpen).forEach(Link::cut);
  }

  private static void shut(Socket socket) {
    try {
      socket.close();
    } catch (IOException closed) {
      // Nothing more to do.
    }
  }

  @Override
  public void close() throws IOException {
    door.close();
    links.forEach(Link::cut);
  }
}
