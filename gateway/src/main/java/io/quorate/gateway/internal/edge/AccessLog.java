package io.quorate.gateway.internal.edge;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import io.opentelemetry.api.trace.Span;
import io.quorate.core.time.Ticker;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.status.PercentText;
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
    Observed observed = new Observed(exchange);
    observed.listener = next.handle(observed);
    return observed;
  }

  private final class Observed extends ForwardingExchange implements Exchange.Listener {
    private final long begunNanos = ticker.nanos();

    // Read first, because a route may rewrite the request's headers.
    private final CharSequence path;
    private final CharSequence id;

    private final @Nullable Span span;
    private Listener listener = Listener.ANSWERED;
    private String call = "";
    private String route = "";
    private String version = "";
    private String status = "";
    private String grpcStatus = "";
    private long bytes;
    private boolean hasEnded;

    /** Set by the thread that verifies the token. */
    private volatile @Nullable String caller;

    Observed(Exchange exchange) {
      super(exchange);
      path = exchange.request().path();
      id = idHeader == null ? "" : exchange.request().get(idHeader, "");
      span = spans == null ? null : spans.start(exchange, idHeader);
    }

    @Override
    public void calls(String method) {
      call = method;
    }

    @Override
    public void routed(String name) {
      route = name;
    }

    @Override
    public void split(boolean isCanary) {
      version = isCanary ? "canary" : "stable";
    }

    @Override
    public void authenticated(String name) {
      caller = name;
    }

    @Override
    public void endsWith(Status.Code code) {
      grpcStatus = Integer.toString(code.value());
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
      return status.equals("204")
          || status.equals("304")
          || HttpMethod.HEAD.asciiName().contentEquals(request().method());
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

    @Override
    public void onData(ByteBuf data) {
      listener.onData(data);
    }

    @Override
    public void onEnd() {
      listener.onEnd();
    }

    @Override
    public void onCancel() {
      end("gone");
      listener.onCancel();
    }

    @Override
    public void onWritable() {
      listener.onWritable();
    }

    @Override
    public void onStall() {
      listener.onStall();
    }

    /** Reports the request once; {@code why} is empty if the response is complete. */
    private void end(String why) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      long nanos = ticker.nanos() - begunNanos;
      RequestLabels labels = new RequestLabels(route, version, call, status, grpcStatus);
      meters.ended(labels, nanos);
      if (span != null) {
        RequestSpans.end(span, request().method(), labels, why);
      }
      if (log.isInfoEnabled()) {
        log.info(line(nanos, why));
      }
    }

    /** Values are escaped, so that none can end the line or look like another field. */
    private String line(long nanos, String why) {
      String target = String.valueOf(path);
      int question = target.indexOf('?');
      String name = caller;
      return "gateway.access client="
          + NetUtil.toAddressString(client().getAddress())
          + " method="
          + PercentText.ofBytes(String.valueOf(request().method()))
          + " path="
          + PercentText.ofBytes(question < 0 ? target : target.substring(0, question))
          + " call="
          + call
          + " status="
          + status
          + " grpc="
          + grpcStatus
          + " bytes="
          + bytes
          + " micros="
          + (nanos / 1_000)
          + " end="
          + why
          + " route="
          + escaped(route)
          + " version="
          + version
          + " caller="
          + (name == null ? "" : escaped(name))
          + " request_id="
          + id;
    }
  }

  private static String escaped(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c <= ' ' || c > '~' || c == '%') {
        return PercentText.ofBytes(PercentText.encode(text));
      }
    }
    return text;
  }
}
