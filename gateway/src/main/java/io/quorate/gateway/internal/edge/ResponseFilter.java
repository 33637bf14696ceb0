package io.quorate.gateway.internal.edge;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Response;
import java.util.function.Consumer;

/** A response that delegates every write; see {@link Exchange#filter}. */
abstract class ResponseFilter implements Response {
  private final Response next;

  ResponseFilter(Response next) {
    this.next = next;
  }

  /** Edits the headers of an exchange's response just before they are sent. */
  static void editHeaders(Exchange exchange, Consumer<Http2Headers> edit) {
    exchange.filter(response ->
        new ResponseFilter(response) {
          @Override
          public void headers(Http2Headers headers, boolean isEnd) {
            edit.accept(headers);
            super.headers(headers, isEnd);
          }
        });
  }

  @Override
  public void headers(Http2Headers headers, boolean isEnd) {
    next.headers(headers, isEnd);
  }

  @Override
  public void data(ByteBuf data, boolean isEnd) {
    next.data(data, isEnd);
  }

  @Override
  public void trailers(Http2Headers trailers) {
    next.trailers(trailers);
  }

  @Override
  public void reset() {
    next.reset();
  }
}
