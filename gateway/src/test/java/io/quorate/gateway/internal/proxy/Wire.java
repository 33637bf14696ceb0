package io.quorate.gateway.internal.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/** One end of an HTTP/1.1 connection, byte by byte: a character stands for a byte. */
final class Wire implements AutoCloseable {
  /** A request or a response. */
  record Message(String line, List<String> headers, String body) {
    int status() {
      return Integer.parseInt(line.substring(9, 12));
    }

    String target() {
      return line.split(" ", -1)[1];
    }

    List<String> all(String name) {
      return headers.stream()
          .filter(each -> each.regionMatches(true, 0, name + ":", 0, name.length() + 1))
          .map(each -> each.substring(name.length() + 1).strip())
          .toList();
    }

    List<String> names() {
      return headers.stream().map(each -> each.substring(0, each.indexOf(':'))).toList();
    }
  }

  final Socket socket;
  final InputStream in;

  Wire(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new BufferedInputStream(socket.getInputStream());
    socket.setTcpNoDelay(true);
  }

  /** Sends text as it is, except that {@code |} ends a line. */
  Wire send(String text) throws IOException {
    socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(ISO_8859_1));
    return this;
  }

  /** Sends a complete response that keeps the connection open. */
  void respond(int status, String body) throws IOException {
    send("HTTP/1.1 %d X|Content-Length: %d||%s".formatted(status, body.length(), body));
  }

  String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException();
      }
      line.append((char) c);
    }
    return line.substring(0, line.length() - 1);
  }

  Message head() throws IOException {
    String first = line();
    List<String> headers = new ArrayList<>();
    for (String next = line(); !next.isEmpty(); next = line()) {
      headers.add(next);
    }
    return new Message(first, headers, "");
  }

  Message body(Message head) throws IOException {
    StringBuilder body = new StringBuilder();
    if (head.all("transfer-encoding").isEmpty()) {
      body.append(bytes(head.all("content-length").stream().mapToInt(Integer::parseInt).sum()));
    } else {
      for (String chunk = chunk(); !chunk.isEmpty(); chunk = chunk()) {
        body.append(chunk);
      }
    }
    return new Message(head.line, head.headers, body.toString());
  }

  Message read() throws IOException {
    return body(head());
  }

  String chunk() throws IOException {
    String chunk = bytes(Integer.parseInt(line(), 16));
    assertThat(line()).isEmpty();
    return chunk;
  }

  String bytes(int count) throws IOException {
    byte[] bytes = in.readNBytes(count);
    if (bytes.length < count) {
      throw new EOFException();
    }
    return new String(bytes, ISO_8859_1);
  }

  /** Reads until the peer closes or resets the connection. */
  String rest() throws IOException {
    ByteArrayOutputStream rest = new ByteArrayOutputStream();
    try {
      in.transferTo(rest);
    } catch (SocketException reset) {
      // The peer has closed with unread input.
    }
    return rest.toString(ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
