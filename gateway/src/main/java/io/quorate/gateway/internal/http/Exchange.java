package io.quorate.gateway.internal.http;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2Headers;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request and its response: an HTTP/2 stream, or one request of an HTTP/1.1 connection. It is
 * confined to its event loop. Headers have the form of HTTP/2, with pseudo-headers.
 */
public interface Exchange {

  /** Handles requests. */
  @FunctionalInterface
  interface Handler {
    /**
     * Takes a request whose headers have arrived.
     *
     * @return the listener for the rest of the request
     */
    Listener handle(Exchange exchange);
  }

  /** Receives the events of a request after its headers. */
  interface Listener {
    /**
     * A part of the body has arrived.
     *
     * @param data valid until the method returns; counts against the client's window until {@link
     *     Exchange#consumed}
     */
    void onData(ByteBuf data);

    /** The request is complete. */
    void onEnd();

    /** The client has disconnected, or needs no more of the response. No event follows. */
    void onCancel();

    /** More of the response can be written. */
    void onWritable();

    /** Almost nothing of the body has arrived for {@link HttpLimits#idle}. */
    default void onStall() {}

    /** Ignores the rest of a request whose response has been sent. */
    Listener ANSWERED =
        new Listener() {
          @Override
          public void onData(ByteBuf data) {}

          @Override
          public void onEnd() {}

          @Override
          public void onCancel() {}

          @Override
          public void onWritable() {}
        };
  }

  /**
   * Returns the request's end-to-end headers. A WebSocket handshake over HTTP/1.1 also has {@code
   * upgrade: websocket}; other upgrades are ignored.
   */
  Http2Headers request();

  /** Returns whether a body follows the request's headers. It may turn out to be empty. */
  boolean hasBody();

  /** Returns the client's HTTP version: {@code 1.0}, {@code 1.1} or {@code 2}. */
  String version();

  /** Returns the client's address. */
  InetSocketAddress client();

  /** Returns the client's verified certificate. */
  Optional<X509Certificate> certificate();

  /** Returns the scheme that the client used; behind a trusted proxy, the one that it reports. */
  default CharSequence scheme() {
    return isEncrypted() ? "https" : "http";
  }

  /**
   * Returns the host and port that the client asked for, or null if it named none; behind a trusted
   * proxy, those that it reports.
   */
  default @Nullable CharSequence host() {
    return request().authority();
  }

  /** Returns whether the connection to the gateway uses TLS. */
  boolean isEncrypted();

  /** Returns the address of the trusted proxy that sent the request, or null if none did. */
  default @Nullable InetSocketAddress trustedProxy() {
    return null;
  }

  /** Records the gRPC method that the request is for. */
  default void calls(String method) {}

  /**
   * Records the route that serves the request.
   *
   * @param route a name from the configuration, never text from the client
   */
  default void routed(String route) {}

  /** Records whether the request goes to the canary of a route that has one. */
  default void split(boolean isCanary) {}

  /** Records the authenticated caller. */
  default void authenticated(String caller) {}

  /** Records the gRPC status with which the response is about to end. */
  default void endsWith(Status.Code code) {}

  /** Returns the event loop of this request. */
  EventLoop eventLoop();

  /** Lets the client send as many more bytes. */
  void consumed(int bytes);

  /** Sends a 1xx response, unless the final one has begun or the client uses HTTP/1.0. */
  void interim(Http2Headers headers);

  /**
   * Begins the response. A 204, a 304 and a response to HEAD are complete with their headers: a
   * handler that does not end them in the same turn of the event loop is cancelled. A 101 accepts a
   * WebSocket handshake; from then on {@link #data} and {@link Listener#onData} carry raw bytes.
   *
   * @param headers are modified, so they cannot be shared between responses
   * @param isEnd whether it has no body and no trailers
   */
  void headers(Http2Headers headers, boolean isEnd);

  /**
   * Sends a part of the body.
   *
   * @param data is released
   */
  void data(ByteBuf data, boolean isEnd);

  /** Returns whether the response can end with trailers; over HTTP/1.1 they are dropped. */
  boolean hasTrailers();

  /** Ends the response. */
  void trailers(Http2Headers trailers);

  /** Aborts the response, so that the client cannot mistake it for a complete one. */
  void reset();

  /** Returns whether the client keeps up; otherwise further writes are buffered in memory. */
  boolean isWritable();
}
