package io.quorate.harness;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Reserves loopback ports for servers that must know their port before they start, or keep it
 * across a restart. Other servers should listen on port 0.
 *
 * <p>The ports are below the ephemeral range, so the kernel never assigns one to another socket.
 * For each reserved port, this JVM locks one byte of a shared file until it exits, which prevents
 * the user's other JVMs from reserving the same port.
 */
public final class Ports {
  private static final int FIRST = 10_000;
  private static final int COUNT = 20_000;

  /** JVMs begin at different ports, so that one that was just released is not reused soon. */
  private static final long OFFSET = ProcessHandle.current().pid() * 101;

  private static final AtomicInteger TRIED = new AtomicInteger();
  private static final FileChannel LOCKS = lockFile();
  private static final Queue<FileLock> RESERVED = new ConcurrentLinkedQueue<>();

  private Ports() {}

  private static FileChannel lockFile() {
    String name = "quorate-ports-" + System.getProperty("user.name");
    try {
      return FileChannel.open(Path.of(System.getProperty("java.io.tmpdir"), name), CREATE, WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a port that nothing listens on, and never the same one twice. */
  public static int reserve() {
    for (int i = TRIED.getAndIncrement(); i < COUNT; i = TRIED.getAndIncrement()) {
      int port = FIRST + (int) ((OFFSET + i) % COUNT);
      try {
        // The lock comes first: probing a port of another JVM could make its server fail to bind.
        FileLock lock = LOCKS.tryLock(port, 1, false);
        if (lock != null) {
          RESERVED.add(lock);
          // The probe must not listen. A child process that is starting holds a copy of the socket
          // for a moment, and a listening copy would make the caller's bind fail.
          try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
          }
          return port;
        }
      } catch (BindException inUse) {
        // The next one may be free.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    throw new IllegalStateException("all %d ports from %d on are in use".formatted(COUNT, FIRST));
  }

  /** Returns {@code count} such ports. */
  public static List<Integer> reserve(int count) {
    return Stream.generate(Ports::reserve).limit(count).toList();
  }
}
