package io.quorate.gateway.internal.call;

import static io.quorate.gateway.internal.call.HeaderTranslation.key;

import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.status.PercentText;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The metadata that describes a client to its service. It rarely changes, so each connection keeps
 * the latest.
 */
final class ClientMetadata {
  private static final AttributeKey<ClientMetadata> LATEST =
      AttributeKey.valueOf(ClientMetadata.class, "latest");
  private static final Metadata.Key<String> FORWARDED = key("forwarded");
  private static final Metadata.Key<String> HOST = key("x-forwarded-host");
  private static final Metadata.Key<String> PORT = key("x-forwarded-port");
  private static final Metadata.Key<String> SCHEME = key("x-forwarded-proto");
  private static final Metadata.Key<String> USER_AGENT = key("x-forwarded-user-agent");
  private static final Metadata.Key<String> VIA = key("via");

  private final @Nullable CharSequence host;
  private final @Nullable CharSequence agent;
  private final String version;
  private final Metadata metadata = new Metadata();

  private ClientMetadata(Exchange exchange, @Nullable CharSequence agent) {
    this.host = exchange.host();
    this.agent = agent;
    this.version = exchange.version();
    InetAddress client = exchange.client().getAddress();
    String address = NetUtil.toAddressString(client);
    metadata.put(
        FORWARDED, client instanceof Inet6Address ? "for=\"[" + address + "]\"" : "for=" + address);
    metadata.put(VIA, version + " quorate");
    metadata.put(SCHEME, exchange.scheme().toString());
    metadata.put(PORT, exchange.port());
    if (host != null) {
      metadata.put(HOST, PercentText.ofHeader(host.toString()));
    }
    if (agent != null) {
      metadata.put(USER_AGENT, PercentText.ofHeader(agent.toString()));
    }
  }

  /** Returns metadata that must not be changed. */
  static Metadata of(Exchange exchange) {
    CharSequence agent = exchange.request().get(HttpHeaderNames.USER_AGENT);
    if (exchange.trustedProxy() != null) {
      return new ClientMetadata(exchange, agent).metadata; // Its connection carries many clients.
    }
    Attribute<ClientMetadata> cache = exchange.ofConnection(LATEST);
    ClientMetadata latest = cache.get();
    if (latest == null
        || !isSame(latest.host, exchange.host())
        || !isSame(latest.agent, agent)
        || !latest.version.equals(exchange.version())) {
      latest = new ClientMetadata(exchange, agent);
      cache.set(latest);
    }
    return latest.metadata;
  }

  /** A connection's decoder returns one type, and a mismatch would only miss the cache. */
  private static boolean isSame(@Nullable Object before, @Nullable Object now) {
    return Objects.equals(before, now);
  }
}
