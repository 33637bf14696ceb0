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
import io.quorate.gateway.internal.status.PercentText;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** What a route changes in the headers of its calls, and in those of their answers. */
public record HeaderRules(Change request, Change response) implements ClientInterceptor {
  /**
   * Changes in one direction.
   *
   * @param set these replace what is there
   */
  public record Change(Map<Metadata.Key<String>, String> set, Set<Metadata.Key<String>> remove) {
    /** No changes. */
    public static final Change NONE = new Change(Map.of(), Set.of());

    private void clear(Metadata headers) {
      remove.forEach(headers::discardAll);
      set.keySet().forEach(headers::discardAll);
    }

    private void apply(Metadata headers) {
      clear(headers);
      set.forEach(headers::put);
    }
  }

  /**
   * A header that a route can read or change.
   *
   * @throws IllegalArgumentException if it is none, or none that passes the gateway
   */
  public static Metadata.Key<String> key(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (!HeaderTranslation.isKey(lower)
        || lower.endsWith(Metadata.BINARY_HEADER_SUFFIX)
        || HeaderTranslation.isKeptBack(lower)) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: the name of a header that services get, with text in it)"
              .formatted(name));
    }
    return Metadata.Key.of(lower, Metadata.ASCII_STRING_MARSHALLER);
  }

  /**
   * The value of a header.
   *
   * @throws IllegalArgumentException if gRPC cannot carry it
   */
  public static String value(String text) {
    if (!HeaderTranslation.isPrintable(text)) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: printable ASCII)".formatted(PercentText.encode(text)));
    }
    return text.strip();
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        request.apply(headers);
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              private boolean hasHeaders;

              @Override
              public void onHeaders(Metadata answer) {
                hasHeaders = true;
                response.apply(answer);
                super.onHeaders(answer);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                if (hasHeaders) {
                  response.clear(trailers);
                } else {
                  response.apply(trailers);
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }
}
