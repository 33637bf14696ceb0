package io.quorate.core.internal.tx.stored;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.ContextKey;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.quorate.core.tx.remote.TraceHeaders;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * W3C Trace Context as one string: {@code traceparent}, a space, and {@code tracestate}.
 *
 * <p>A saga stores it in its first record, as an operator's {@code UNDO} decision for the branch
 * {@code #trace}.
 */
public final class StoredTrace {
  private static final String PARENT = "traceparent";
  private static final String STATE = "tracestate";
  private static final ContextKey<Boolean> RESTORED = ContextKey.named("quorate-restored-trace");

  /** The length that the specification asks every system to propagate. */
  private static final int STATE_LENGTH_MAX = 512;

  private static final TextMapGetter<String> HEADERS =
      new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // Abstract in older versions of the API.
        public Iterable<String> keys(String stored) {
          return List.of(PARENT, STATE);
        }

        @Override
        public @Nullable String get(@Nullable String stored, String header) {
          int space = stored == null ? -1 : stored.indexOf(' ');
          if (stored == null || space < 0) {
            return null;
          }
          return header.equals(PARENT) ? stored.substring(0, space) : stored.substring(space + 1);
        }
      };

  private StoredTrace() {}

  /** The trace of the calling thread; empty outside of a trace. */
  public static Optional<String> current() {
    Map<String, String> headers = TraceHeaders.of(Context.current());
    String state = headers.getOrDefault(STATE, "");
    return Optional.ofNullable(headers.get(PARENT))
        .map(parent -> parent + " " + (state.length() > STATE_LENGTH_MAX ? "" : state));
  }

  /** A context with the span that {@link #current} has stored, and nothing else. */
  public static Context restore(String stored) {
    return W3CTraceContextPropagator.getInstance()
        .extract(Context.root().with(RESTORED, true), stored, HEADERS);
  }

  /** Returns the current context if {@link #restore} has created it, and otherwise an empty one. */
  public static Context restoredOrRoot() {
    Context current = Context.current();
    return current.get(RESTORED) != null && Span.fromContext(current).getSpanContext().isRemote()
        ? current
        : Context.root();
  }
}
