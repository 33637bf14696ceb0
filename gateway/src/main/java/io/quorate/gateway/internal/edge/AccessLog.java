package io.quorate.gateway.internal.edge;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.opentelemetry.api.trace.Span;
import io.quorate.core.time.Ticker;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.RequestLabels;
import io.quorate.gateway.internal.http.Response;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Observes every request. When it ends, records its metrics, ends its span, and writes one line to
 * the log if that is enabled.
 */
final class AccessLog implements Exchange.Handler {
  private final Logger log;
  private final Ticker ticker;
  private final RequestMeters meters;
  private final @Nullable RequestSpans spans;
  private final @Nullable AsciiString idHeader;
  private final Exchange.Handler next;

  AccessLog(
      Logger log,
      Ticker ticker,
      RequestMeters meters,
      @Nullable AsciiString idHeader,
      Exchange.Handler next) {
    this.log = log;
    this.ticker = ticker;
    this.meters = meters;
    this.spans = meters.spans();
    this.idHeader = idHeader;
    this.next = next;
  }

  @Override
  public Exchange.Listener handle(Exchange exchange) {
    meters.begun();
    Observed observed = exchange.filter(response -> new Observed(this, exchange, response));
    exchange.observeCancel(() -> observed.end("gone"));
    return next.handle(exchange);
  }

  /** Copies the settings, because the handler would keep all routes alive for a stream's life. */
  private static final class Observed extends ResponseFilter {
    private final Logger log;
    private final Ticker ticker;
    private final RequestMeters meters;
    private final long begunNanos;
    private final Exchange exchange;

    // Read first, because a route may rewrite the request's headers.
    private final CharSequence id;

    private final @Nullable Span span;
    private String status = "";
    private long bytes;
    private boolean hasEnded;

    Observed(AccessLog settings, Exchange exchange, Response response) {
      super(response);
      log = settings.log;
      ticker = settings.ticker;
      meters = settings.meters;
      begunNanos = ticker.nanos();
      AsciiString idHeader = settings.idHeader;
      this.exchange = exchange;
      id = idHeader == null ? "" : exchange.request().get(idHeader, "");
      span = settings.spans == null ? null : settings.spans.start(exchange, idHeader);
    }

    @Override
    public void headers(Http2Headers headers, boolean isEnd) {
      status = String.valueOf(headers.status());
      if (isEnd || isBodiless()) {
        end("");
      }
      super.headers(headers, isEnd);
    }

    /** Such a response is complete with its headers, even if the handler is cancelled later. */
    private boolean isBodiless() {
      return status.equals("204") || status.equals("304") || exchange.method().equals("HEAD");
    }

    @Override
    public void data(ByteBuf data, boolean isEnd) {
      bytes += data.readableBytes();
      super.data(data, isEnd);
      if (isEnd) {
        end("");
      }
    }

    @Override
    public void trailers(Http2Headers trailers) {
      end("");
      super.trailers(trailers);
    }

    @Override
    public void reset() {
      end(RequestSpans.BROKEN);
      super.reset();
    }

    /** Reports the request once; {@code why} is empty if the response is complete. */
    private void end(String why) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      long nanos = ticker.nanos() - begunNanos;
      RequestLabels labels = exchange.labels(status);
      meters.ended(labels, nanos);
      if (span != null) {
        RequestSpans.end(span, exchange.method(), labels, why);
      }
      if (log.isInfoEnabled()) {
        log.info(
            AccessLine.of(exchange, labels, why)
                .complete(exchange.path(), bytes, nanos / 1_000, id));
      }
    }
  }
}
