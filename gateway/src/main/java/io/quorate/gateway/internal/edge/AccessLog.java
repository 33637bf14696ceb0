package io.quorate.gateway.internal.edge;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.NetUtil;
import io.quorate.core.time.Ticker;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.status.PercentText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts each request when it has ended, and writes a line for it if the logger {@code
 * io.quorate.gateway.access} is on.
 */
public final class AccessLog implements Exchange.Handler {
  private static final Logger LOG = LoggerFactory.getLogger("io.quorate.gateway.access");

  private final Exchange.Handler next;
  private final Ticker ticker;
  private final RequestMeters meters;

  /** Stands before another one. */
  public AccessLog(Ticker ticker, RequestMeters meters, Exchange.Handler next) {
    this.ticker = ticker;
    this.meters = meters;
    this.next = next;
  }

  @Override
  public Exchange.Listener handle(Exchange exchange) {
    meters.begun();
    Line line = new Line(exchange, ticker, meters);
    Exchange.Listener listener = next.handle(line);
    return new Exchange.Listener() {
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
        line.write("gone");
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
    };
  }

  private static final class Line extends ForwardingExchange {
    private final Ticker ticker;
    private final RequestMeters meters;
    private final long begunNanos;
    private String method = "";
    private long bytes;
    private String status = "";
    private String grpcStatus = "";
    private boolean isWritten;

    Line(Exchange exchange, Ticker ticker, RequestMeters meters) {
      super(exchange);
      this.ticker = ticker;
      this.meters = meters;
      this.begunNanos = ticker.nanos();
    }

    @Override
    public void calls(String called) {
      method = called;
    }

    @Override
    public void headers(Http2Headers headers, boolean isEnd) {
      status = String.valueOf(headers.status());
      if (isEnd) {
        write("");
      }
      super.headers(headers, isEnd);
    }

    @Override
    public void data(ByteBuf data, boolean isEnd) {
      bytes += data.readableBytes();
      super.data(data, isEnd);
      if (isEnd) {
        write("");
      }
    }

    @Override
    public void trailers(Http2Headers trailers) {
      write("");
      super.trailers(trailers);
    }

    @Override
    public void endsWith(Status.Code code) {
      grpcStatus = Integer.toString(code.value());
    }

    @Override
    public void reset() {
      write("broken");
      super.reset();
    }

    /** Once. What the client has sent cannot end the line, nor look like another field. */
    void write(String why) {
      if (isWritten) {
        return;
      }
      isWritten = true;
      long nanos = ticker.nanos() - begunNanos;
      meters.ended(method, status, grpcStatus, nanos);
      if (!LOG.isInfoEnabled()) {
        return;
      }
      String path = String.valueOf(request().path());
      int question = path.indexOf('?');
      LOG.info(
          "gateway.access client="
              + NetUtil.toAddressString(client().getAddress())
              + " method="
              + PercentText.ofBytes(String.valueOf(request().method()))
              + " path="
              + PercentText.ofBytes(question < 0 ? path : path.substring(0, question))
              + " call="
              + method
              + " status="
              + status
              + " grpc="
              + grpcStatus
              + " bytes="
              + bytes
              + " micros="
              + nanos / 1_000
              + " end="
              + why);
    }
  }
}
