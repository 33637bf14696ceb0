package io.quorate.raft.transport.grpc;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address on which a node listens.
 *
 * @param host a host name or an IP address. Each new connection looks the name up through the JVM's
 *     DNS cache, so a changed address is used only after {@code networkaddress.cache.ttl}, by
 *     default 30 s
 * @param port 1 to 65535, or, for a bind address only, 0 to listen on any free port
 */
public record PeerAddress(String host, int port) {
  private static final int PORT_MAX = 0xFFFF;
  private static final Pattern TEXT = Pattern.compile("\\[?([\\w.:%-]{1,255})]?:([1-9]\\d{0,4})");

  public PeerAddress {
    requireNonNull(host, "host");
    if (host.isBlank()) {
      throw new IllegalArgumentException("host: '" + host + "' (expected: a name or an address)");
    }
    Require.within("port", port, 0, PORT_MAX);
  }

  /**
   * Parses an address of the form {@code HOST:PORT}. An IPv6 address may be enclosed in brackets.
   *
   * @throws IllegalArgumentException if the text has another form or the port is 0
   */
  public static PeerAddress parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("address: '" + text + "' (expected: HOST:PORT)");
    }
    return new PeerAddress(parts.group(1), Integer.parseInt(parts.group(2)));
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
