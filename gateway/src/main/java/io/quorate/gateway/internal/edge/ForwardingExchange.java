package io.quorate.gateway.internal.edge;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An exchange that delegates every method. */
abstract class ForwardingExchange implements Exchange {
  private final Exchange next;

  ForwardingExchange(Exchange next) {
    this.next = next;
  }

  @Override
  public Http2Headers request() {
    return next.request();
  }

  @Override
  public boolean hasBody() {
    return next.hasBody();
  }

  @Override
  public String version() {
    return next.version();
  }

  @Override
  public InetSocketAddress client() {
    return next.client();
  }

  @Override
  public Optional<X509Certificate> certificate() {
    return next.certificate();
  }

  @Override
  public void calls(String method) {
    next.calls(method);
  }

  @Override
  public CharSequence scheme() {
    return next.scheme();
  }

  @Override
  public @Nullable CharSequence host() {
    return next.host();
  }

  @Override
  public boolean isEncrypted() {
    return next.isEncrypted();
  }

  @Override
  public @Nullable InetSocketAddress trustedProxy() {
    return next.trustedProxy();
  }

  @Override
  public void routed(String route) {
    next.routed(route);
  }

  @Override
  public void split(boolean isCanary) {
    next.split(isCanary);
  }

  @Override
  public void authenticated(String caller) {
    next.authenticated(caller);
  }

  @Override
  public void endsWith(Status.Code code) {
    next.endsWith(code);
  }

  @Override
  public EventLoop eventLoop() {
    return next.eventLoop();
  }

  @Override
  public void consumed(int bytes) {
    next.consumed(bytes);
  }

  @Override
  public void interim(Http2Headers headers) {
    next.interim(headers);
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
  public boolean hasTrailers() {
    return next.hasTrailers();
  }

  @Override
  public void trailers(Http2Headers trailers) {
    next.trailers(trailers);
  }

  @Override
  public void reset() {
    next.reset();
  }

  @Override
  public boolean isWritable() {
    return next.isWritable();
  }
}
