package io.quorate.gateway.internal.status;

import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why requests to an upstream fail, once in 10 s for each kind of failure. Thread-safe. */
public final class FailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);
  private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
  private static final int REASON_CHARS_MAX = 500;

  private final Map<Object, Long> loggedNanos = new ConcurrentHashMap<>();

  /**
   * Reports a failure.
   *
   * @param kind one of a bounded set of values
   */
  public void failed(String route, String upstream, Object kind, String why) {
    long now = Ticker.system().nanos();
    Long last = loggedNanos.get(kind);
    boolean isDue =
        last == null
            ? loggedNanos.putIfAbsent(kind, now) == null
            : now - last >= INTERVAL_NANOS && loggedNanos.replace(kind, last, now);
    if (isDue) {
      String line = why.substring(0, Math.min(why.length(), REASON_CHARS_MAX));
      LOG.warn(
          "gateway.upstream.failed route={} upstream={} why={}",
          route,
          upstream,
          line.replaceAll("\\p{Cntrl}+", " "));
    }
  }
}
