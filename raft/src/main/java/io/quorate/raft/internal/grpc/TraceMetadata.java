package io.quorate.raft.internal.grpc;

import io.grpc.Metadata;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;

/**
 * Propagates the trace context of a call as W3C Trace Context in gRPC headers. The request is
 * unchanged, and nodes that do not know the headers ignore them.
 */
final class TraceMetadata {
  /**
   * The length that the W3C recommendation requires to be propagated; longer headers may be
   * refused.
   */
  private static final int VALUE_CHARS_MAX = 512;

  private static final TextMapPropagator FORMAT = W3CTraceContextPropagator.getInstance();

  private static final TextMapGetter<Metadata> HEADERS =
      (headers, name) -> headers == null ? null : headers.get(key(name));

  private TraceMetadata() {}

  static void put(Context context, Metadata headers) {
    FORMAT.inject(
        context,
        headers,
        (carrier, name, value) -> {
          if (value.length() <= VALUE_CHARS_MAX) {
            headers.put(key(name), value);
          }
        });
  }

  /**
   * Extracts the trace context from the headers, or returns the root context if they carry no
   * trace.
   */
  static Context get(Metadata headers) {
    return FORMAT.extract(Context.root(), headers, HEADERS);
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }
}
