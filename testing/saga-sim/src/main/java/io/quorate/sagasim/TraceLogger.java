package io.quorate.sagasim;

import io.quorate.core.tx.TxId;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** Writes the warnings and errors of a coordinator to the trace, and reports what it skips. */
final class TraceLogger extends LegacyAbstractLogger {
  private static final long serialVersionUID = 1;

  private final transient EventLoop events;
  private final transient SimProcess process;
  private final transient BiConsumer<TxId, String> onSkipped;

  TraceLogger(EventLoop events, SimProcess process, BiConsumer<TxId, String> onSkipped) {
    this.onSkipped = onSkipped;
    this.events = events;
    this.process = process;
    name = process.name;
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable thrown) {
    if (!process.isDead()) {
      events.world.note(
          name,
          EventLoop.label(level),
          0,
          () ->
              MessageFormatter.basicArrayFormat(pattern, arguments)
                  + (thrown == null ? "" : ": " + thrown));
      if (pattern.startsWith("transaction skipped") && arguments != null) {
        onSkipped.accept((TxId) arguments[0], String.valueOf(arguments[1]));
      }
    }
  }

  /** Counts the wake-ups of lock waiters, although the debug level is disabled. */
  @Override
  public void debug(String pattern, @Nullable Object first, @Nullable Object second) {
    if (pattern.startsWith("lock waiter woken") && !process.isDead()) {
      events.note(name, Occurrence.WOKEN_WAITER, first + " " + second);
    }
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return TraceLogger.class.getName();
  }

  @Override
  public boolean isTraceEnabled() {
    return false;
  }

  @Override
  public boolean isDebugEnabled() {
    return false;
  }

  @Override
  public boolean isInfoEnabled() {
    return false;
  }

  @Override
  public boolean isWarnEnabled() {
    return true;
  }

  @Override
  public boolean isErrorEnabled() {
    return true;
  }
}
