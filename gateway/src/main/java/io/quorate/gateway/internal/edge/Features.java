package io.quorate.gateway.internal.edge;

import io.netty.util.AsciiString;
import io.quorate.core.time.Ticker;
import io.quorate.gateway.internal.http.Exchange;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Optional processing of every request, whatever its route.
 *
 * @param gzip whether responses are compressed
 * @param requestId the header that carries request ids, in lower case
 */
public record Features(boolean gzip, Optional<String> requestId) {
  private static final Logger ACCESS = LoggerFactory.getLogger("io.quorate.gateway.access");

  /** Everything is off. */
  public static final Features NONE = new Features(false, Optional.empty());

  /** Wraps a handler in these features and the access log, which counts compressed bytes. */
  Exchange.Handler around(Exchange.Handler handler, RequestMeters meters) {
    AsciiString idHeader = requestId.map(AsciiString::cached).orElse(null);
    Exchange.Handler logged =
        new AccessLog(
            ACCESS, Ticker.system(), meters, idHeader, gzip ? new Compression(handler) : handler);
    return idHeader == null ? logged : new RequestIds(idHeader, logged);
  }
}
