package io.quorate.resilience;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The priority and the deadline that a call inherits from the gRPC request being handled, and their
 * headers.
 */
final class CallContext {
  static final Context.Key<Importance> IMPORTANCE = Context.key("quorate-importance");

  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("quorate-importance", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> TIMEOUT =
      Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);

  private static final Map<Character, TimeUnit> UNITS =
      Map.of(
          'n', TimeUnit.NANOSECONDS,
          'u', TimeUnit.MICROSECONDS,
          'm', TimeUnit.MILLISECONDS,
          'S', TimeUnit.SECONDS,
          'M', TimeUnit.MINUTES,
          'H', TimeUnit.HOURS);

  static final long NO_TIMEOUT = Long.MAX_VALUE;

  private CallContext() {}

  /** Returns the priority of a call: its own if it has one, otherwise the inherited one. */
  static Importance importance(@Nullable Importance own) {
    if (own != null) {
      return own;
    }
    Importance handled = IMPORTANCE.get();
    return handled == null ? Importance.NORMAL : handled;
  }

  /** Writes the priority header. */
  static void write(Importance importance, Metadata headers) {
    if (headers.containsKey(HEADER)) {
      headers.discardAll(HEADER);
    }
    if (importance != Importance.NORMAL) {
      headers.put(HEADER, importance.name().toLowerCase(Locale.ROOT));
    }
  }

  /** Reads the priority header; an unknown value is ignored. */
  static Importance read(Metadata headers) {
    String value = headers.get(HEADER);
    if (value != null) {
      for (Importance each : Importance.values()) {
        if (each.name().equalsIgnoreCase(value)) {
          return each;
        }
      }
    }
    return Importance.NORMAL;
  }

  /** Returns the timeout that the client has sent, or {@link #NO_TIMEOUT}. */
  static long timeoutNanos(Metadata headers) {
    String value = headers.get(TIMEOUT);
    if (value == null || value.isEmpty()) {
      return NO_TIMEOUT;
    }
    int digits = value.length() - 1;
    TimeUnit unit = UNITS.get(value.charAt(digits));
    try {
      return unit == null ? NO_TIMEOUT : unit.toNanos(Long.parseLong(value, 0, digits, 10));
    } catch (NumberFormatException malformed) {
      return NO_TIMEOUT; // gRPC rejects the call.
    }
  }

  /**
   * Returns how long a call may take; not positive if a deadline has passed.
   *
   * @param nanos the policy's timeout
   * @param own the call's own deadline; null if it has none
   */
  static long remaining(long nanos, @Nullable Deadline own) {
    Deadline handled = Context.current().getDeadline();
    long rest =
        handled == null ? nanos : Math.min(nanos, handled.timeRemaining(TimeUnit.NANOSECONDS));
    return own == null ? rest : Math.min(rest, own.timeRemaining(TimeUnit.NANOSECONDS));
  }
}
