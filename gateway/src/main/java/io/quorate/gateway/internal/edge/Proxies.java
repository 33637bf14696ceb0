package io.quorate.gateway.internal.edge;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import io.quorate.gateway.internal.http.Exchange;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Knows clients by what proxies before the gateway say about them. From others such a header means
 * nothing: anyone can send it.
 */
public final class Proxies implements Exchange.Handler {
  /** As RFC 7239 has it. */
  public static final String FORWARDED = "forwarded";

  /** Which headers of proxies can be read. */
  public static final Set<String> HEADERS = Set.of(FORWARDED, "x-forwarded-for");

  private final List<IpSubnetFilterRule> networks;
  private final String header;
  private final Exchange.Handler next;

  /**
   * Where proxies are, and what they say.
   *
   * @param networks addresses such as {@code 10.0.0.0/8}
   * @param header the one that they set, whatever their client has sent
   */
  public record Config(List<String> networks, String header) {}

  /** Stands before another one. */
  public Proxies(Config config, Exchange.Handler next) {
    this.networks = config.networks().stream().map(Proxies::network).toList();
    this.header = config.header();
    this.next = next;
  }

  /**
   * Reads a network, or one address.
   *
   * @throws IllegalArgumentException if it is none
   */
  public static IpSubnetFilterRule network(String text) {
    String[] parts = text.split("/", 2);
    byte[] address = NetUtil.createByteArrayFromIpAddressString(parts[0]);
    int bits = address == null ? 0 : address.length * 8;
    if (parts.length == 2) {
      int fewer = parts[1].matches("\\d{1,3}") ? Integer.parseInt(parts[1]) : 0;
      bits = fewer <= bits ? fewer : 0;
    }
    if (bits == 0) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: addresses such as 10.0.0.0/8)".formatted(text));
    }
    return new IpSubnetFilterRule(parts[0], bits, IpFilterRuleType.ACCEPT);
  }

  @Override
  public Exchange.Listener handle(Exchange exchange) {
    InetSocketAddress peer = exchange.client();
    if (!isProxy(peer)) {
      return next.handle(exchange);
    }
    InetSocketAddress client = client(exchange.request().getAll(header), peer);
    return next.handle(
        new ForwardingExchange(exchange) {
          @Override
          public InetSocketAddress client() {
            return client;
          }
        });
  }

  private boolean isProxy(InetSocketAddress address) {
    return networks.stream().anyMatch(network -> network.matches(address));
  }

  /** Each proxy says where its own request came from; the last one is the nearest. */
  private InetSocketAddress client(List<CharSequence> said, InetSocketAddress peer) {
    String all = String.join(",", said);
    List<String> hops = header.equals(FORWARDED) ? forwarded(all) : List.of(all.split(","));
    InetSocketAddress client = peer;
    for (String hop : hops.reversed()) {
      Optional<InetSocketAddress> before = address(hop.strip());
      if (before.isEmpty()) {
        break;
      }
      client = before.get();
      if (!isProxy(client)) {
        break;
      }
    }
    return client;
  }

  /**
   * The {@code for=} of each element. Text in quotes can hold anything. It is read from the end,
   * which the proxies have written: a quote that a client leaves open cannot hide that.
   */
  private static List<String> forwarded(String text) {
    List<String> hops = new ArrayList<>();
    String hop = "";
    boolean isQuoted = false;
    int end = text.length();
    for (int i = end - 1; i >= -1; i--) {
      char c = i < 0 ? ',' : text.charAt(i);
      if (c == '"') {
        isQuoted = !isQuoted || (i > 0 && text.charAt(i - 1) == '\\');
      } else if (!isQuoted && (c == ',' || c == ';')) {
        String pair = text.substring(i + 1, end).strip();
        end = i;
        if (pair.toLowerCase(Locale.ROOT).startsWith("for=")) {
          hop = pair.substring(4).replace("\"", "");
        }
        if (c == ',') {
          hops.add(hop);
          hop = "";
        }
      }
    }
    return hops.reversed();
  }

  /** An address, perhaps with a port; proxies may also say that they do not know it. */
  private static Optional<InetSocketAddress> address(String text) {
    int bracket = text.indexOf(']');
    int colon = text.indexOf(':');
    String host =
        text.startsWith("[") && bracket > 0
            ? text.substring(1, bracket)
            : colon > 0 && text.indexOf(':', colon + 1) < 0 ? text.substring(0, colon) : text;
    byte[] bytes = NetUtil.createByteArrayFromIpAddressString(host);
    try {
      return bytes == null
          ? Optional.empty()
          : Optional.of(new InetSocketAddress(InetAddress.getByAddress(bytes), 0));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
