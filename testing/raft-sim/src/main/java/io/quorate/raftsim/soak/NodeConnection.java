package io.quorate.raftsim.soak;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to a node, over a Unix domain socket, so that network faults between nodes
 * do not affect clients. Not thread-safe; must be closed after a time-out.
 */
final class NodeConnection implements AutoCloseable {
  /** Marks the end of the connection; no answer is empty. */
  private static final String END = "";

  private final SocketChannel channel;
  private final Duration timeout;

  /** Holds one answer and the end mark. */
  private final BlockingQueue<String> answers = new ArrayBlockingQueue<>(2);

  /**
   * Connects.
   *
   * @param timeout how long to wait for an answer
   * @throws IOException if the node does not listen there
   */
  NodeConnection(Path door, Duration timeout) throws IOException {
    this.timeout = timeout;
    channel = SocketChannel.open(UnixDomainSocketAddress.of(door));
    Thread.ofVirtual().start(this::listen);
  }

  private void listen() {
    // Not Channels.newReader, which pins a virtual thread to its carrier on JDK 21.
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(Channels.newInputStream(channel), US_ASCII))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (!answers.offer(line)) {
          return; // An answer without a request.
        }
      }
    } catch (IOException e) {
      // Closed by either end.
    } finally {
      var unused = answers.offer(END);
    }
  }

  /**
   * Sends a request, and waits for the answer.
   *
   * @return the words of the answer
   * @throws IOException if no answer came in time; the request may have been carried out
   */
  String[] ask(String line) throws IOException {
    ByteBuffer question = ByteBuffer.wrap((line + "\n").getBytes(US_ASCII));
    while (question.hasRemaining()) {
      channel.write(question);
    }
    String answer = answer();
    if (answer == null) {
      throw new SocketTimeoutException("no answer in %s to: %s".formatted(timeout, line));
    }
    if (answer.equals(END)) {
      throw new EOFException("no answer to: " + line);
    }
    return answer.split(" ");
  }

  private @Nullable String answer() throws IOException {
    try {
      return answers.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // Closed anyway.
    }
  }
}
