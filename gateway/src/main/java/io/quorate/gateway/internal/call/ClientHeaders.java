package io.quorate.gateway.internal.call;

import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.FastThreadLocal;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.status.PercentText;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The values of the headers that describe a client to a gRPC service. */
record ClientHeaders(
    InetAddress client,
    String version,
    String scheme,
    String port,
    @Nullable String host,
    @Nullable String agent) {
  private static final Metadata.Key<String> FORWARDED = HeaderTranslation.key("forwarded");
  private static final Metadata.Key<String> HOST = HeaderTranslation.key("x-forwarded-host");
  private static final Metadata.Key<String> PORT = HeaderTranslation.key("x-forwarded-port");
  private static final Metadata.Key<String> SCHEME = HeaderTranslation.key("x-forwarded-proto");
  private static final Metadata.Key<String> USER_AGENT =
      HeaderTranslation.key("x-forwarded-user-agent");
  private static final Metadata.Key<String> VIA = HeaderTranslation.key("via");

  /**
   * An event loop reads many requests of one connection in a row, so it keeps the headers that it
   * encoded last.
   */
  private static final FastThreadLocal<Map.Entry<ClientHeaders, Metadata>> LAST =
      new FastThreadLocal<>();

  /** Returns the encoded headers, which the caller must not modify. */
  static Metadata of(Exchange exchange) {
    ClientHeaders values =
        new ClientHeaders(
            exchange.client().getAddress(),
            exchange.version(),
            exchange.scheme().toString(),
            exchange.port(),
            text(exchange.host()),
            text(exchange.request().get(HttpHeaderNames.USER_AGENT)));
    Map.Entry<ClientHeaders, Metadata> last = LAST.get();
    if (last == null || !last.getKey().equals(values)) {
      last = Map.entry(values, values.encode());
      LAST.set(last);
    }
    return last.getValue();
  }

  private static @Nullable String text(@Nullable CharSequence value) {
    return value == null ? null : value.toString();
  }

  private Metadata encode() {
    Metadata metadata = new Metadata();
    String address = NetUtil.toAddressString(client);
    metadata.put(
        FORWARDED, client instanceof Inet6Address ? "for=\"[" + address + "]\"" : "for=" + address);
    metadata.put(VIA, version + " quorate");
    metadata.put(SCHEME, scheme);
    metadata.put(PORT, port);
    if (host != null) {
      metadata.put(HOST, PercentText.ofHeader(host));
    }
    if (agent != null) {
      metadata.put(USER_AGENT, PercentText.ofHeader(agent));
    }
    return metadata;
  }
}
