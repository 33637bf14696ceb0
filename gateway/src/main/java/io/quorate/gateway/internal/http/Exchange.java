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
 * A request and its response: a stream of HTTP/2, or one request of an HTTP/1.1 connection. Only
 * its event loop uses it. Headers are those of HTTP/2, with the method and path among them.
 */
public interface Exchange {

  /** Answers requests. */
  @FunctionalInterface
  interface Handler {
    /**
     * Takes a request whose headers have arrived.
     *
     * @return gets what follows
     */
    Listener handle(Exchange exchange);
  }

  /** Gets what the client does after the headers. */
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

    /** The client has gone, or wants no answer any more. Nothing follows. */
    void onCancel();

    /** More of the response can be written. */
    void onWritable();

    /** Next to nothing of the body has arrived for {@link HttpLimits#idle}. */
    default void onStall() {}

    /** For requests that have been answered: what follows does not matter. */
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

  /** The headers of the request. */
  Http2Headers request();

  /** Where the client is. */
  InetSocketAddress client();

  /** That the client has shown; verified. */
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

  /** Says with which status of gRPC the response is about to end. */
  default void endsWith(Status.Code code) {}

  /** The thread of this request. */
  EventLoop eventLoop();

  /** Lets the client send as many more bytes. */
  void consumed(int bytes);

  /**
   * Begins the response.
   *
   * @param isEnd whether it has no body and no trailers
   */
  void headers(Http2Headers headers, boolean isEnd);

  /**
   * Sends a part of the body.
   *
   * @param data is released
   */
  void data(ByteBuf data, boolean isEnd);

  /** Whether the response can end with trailers, as HTTP/2 has them; else they are left out. */
  boolean hasTrailers();

  /** Ends the response. */
  void trailers(Http2Headers trailers);

  /** Breaks a response off that has begun: the client must not take it for complete. */
  void reset();

  /** Whether the client keeps up; else what is written waits in memory. */
  boolean isWritable();
}
