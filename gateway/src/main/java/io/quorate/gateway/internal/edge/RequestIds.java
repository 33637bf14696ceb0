package io.quorate.gateway.internal.edge;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import io.quorate.gateway.internal.http.Exchange;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/** Gives every request an id, in a header of both the upstream request and the response. */
final class RequestIds implements Exchange.Handler {
  /** Covers UUIDs, base64 and the ids of cloud load balancers, and needs no escaping in a log. */
  private static final Pattern WELL_FORMED = Pattern.compile("[\\w.:;/+=@|-]{1,128}");

  private final AsciiString header;
  private final Exchange.Handler next;

  RequestIds(AsciiString header, Exchange.Handler next) {
    this.header = header;
    this.next = next;
  }

  @Override
  public Exchange.Listener handle(Exchange exchange) {
    List<CharSequence> sent = exchange.request().getAll(header);
    CharSequence id =
        sent.size() == 1 && WELL_FORMED.matcher(sent.getFirst()).matches()
            ? sent.getFirst()
            : randomUuid();
    exchange.request().set(header, id);
    AsciiString name = header; // A stream that captured this handler would keep all routes alive.
    ResponseFilter.editHeaders(
        exchange,
        headers -> {
          // By name, because browsers ignore the wildcard in requests with credentials.
          if (headers.contains(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS)) {
            headers.add(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, name);
          }
          headers.set(name, id);
        });
    return next.handle(exchange);
  }

  /**
   * Returns a version 4 UUID. Request IDs need not be secret, so this avoids the lock contention of
   * {@link UUID#randomUUID}.
   */
  private static String randomUuid() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    long high = (random.nextLong() & ~0xF000L) | 0x4000L;
    return new UUID(high, (random.nextLong() >>> 2) | Long.MIN_VALUE).toString();
  }
}
