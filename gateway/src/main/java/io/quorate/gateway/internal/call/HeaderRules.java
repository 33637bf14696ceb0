package io.quorate.gateway.internal.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.gateway.internal.http.HeaderEdits;
import java.util.Locale;

/** Applies a gRPC route's configured header edits to its requests and responses. */
public record HeaderRules(
    HeaderEdits<Metadata.Key<String>> request, HeaderEdits<Metadata.Key<String>> response)
    implements ClientInterceptor {

  /**
   * Returns the metadata key for a header that a route matches or edits.
   *
   * @throws IllegalArgumentException if the name is invalid, binary, or reserved by the gateway
   */
  public static Metadata.Key<String> key(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (!HeaderTranslation.isKey(lower)
        || lower.endsWith(Metadata.BINARY_HEADER_SUFFIX)
        || HeaderTranslation.isReserved(lower)) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: the name of a header that is forwarded to services as text)"
              .formatted(name));
    }
    return Metadata.Key.of(lower, Metadata.ASCII_STRING_MARSHALLER);
  }

  /**
   * Validates a header value and strips surrounding whitespace.
   *
   * @throws IllegalArgumentException if it is not printable ASCII, as gRPC requires
   */
  public static String value(String text) {
    if (!HeaderTranslation.isPrintable(text)) {
      // The value may be a credential.
      throw new IllegalArgumentException("an invalid character (expected: printable ASCII)");
    }
    return text.strip();
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        request.apply(headers::discardAll, headers::put);
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              private boolean hasHeaders;

              @Override
              public void onHeaders(Metadata received) {
                hasHeaders = true;
                response.apply(received::discardAll, received::put);
                super.onHeaders(received);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                if (hasHeaders) {
                  response.apply(trailers::discardAll, (name, value) -> {});
                } else {
                  response.apply(trailers::discardAll, trailers::put);
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }
}
