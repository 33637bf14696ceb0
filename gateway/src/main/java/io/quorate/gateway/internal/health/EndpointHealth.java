package io.quorate.gateway.internal.health;

import io.netty.util.NetUtil;
import io.quorate.core.time.Ticker;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passive health checking (outlier detection) for one endpoint. Thread-safe.
 *
 * <p>Consecutive failures eject the endpoint, unless it is the last one of its target. After a
 * backoff, one request at a time probes it, and the first success readmits it.
 *
 * <p>A probe is a client's request, and may fail; one that hangs is followed by the next after 30
 * s. Without other traffic, a path that fails everywhere briefly ejects healthy endpoints.
 */
public final class EndpointHealth {
  private static final Logger LOG = LoggerFactory.getLogger(EndpointHealth.class);

  private static final int FAILURES_TO_EJECT = 5;
  private static final long BACKOFF_FIRST_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long BACKOFF_MAX_NANOS = TimeUnit.SECONDS.toNanos(8);

  /** A probe without a timeout may never end, so another one follows after this time. */
  private static final long PROBE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /** The endpoints of a target share its lock, so that the last two cannot both be ejected. */
  public record Group(String target, Ticker ticker, Object lock) {
    /** Creates the group of a target. */
    public Group(String target, Ticker ticker) {
      this(target, ticker, new Object());
    }
  }

  private final Group group;
  private final Object lock;
  private final SocketAddress address;

  /** When a request last succeeded. */
  private volatile long succeededNanos;

  // These are written under the lock.
  private volatile boolean isEjected;
  private volatile int failures;
  private volatile long probeDueNanos;
  private long backoffNanos;
  private @Nullable Visit probe;

  /** Creates a healthy endpoint. */
  public EndpointHealth(Group group, SocketAddress address) {
    this.group = group;
    this.lock = group.lock;
    this.address = address;
    succeededNanos = nanos() - 1;
  }

  long nanos() {
    return group.ticker.nanos();
  }

  /** Returns whether requests avoid this endpoint. */
  public boolean isEjected() {
    return isEjected;
  }

  boolean hasSucceededSince(long nanos) {
    return succeededNanos - nanos > 0;
  }

  /**
   * Returns whether an attempt may use the endpoint: it is healthy, or the attempt becomes its
   * probe.
   */
  boolean admits(Visit visit) {
    if (!isEjected) {
      return true;
    }
    synchronized (lock) {
      long now = nanos();
      if (now - probeDueNanos < 0) {
        return false;
      }
      probe = visit;
      probeDueNanos = now + PROBE_NANOS_MAX;
      return true;
    }
  }

  void succeeded(Visit visit) {
    succeededNanos = nanos();
    if (failures == 0 && !isEjected) {
      return;
    }
    synchronized (lock) {
      if (isEjected && !visit.wasEjected()) {
        return; // A request from before the ejection proves nothing.
      }
      if (isEjected) {
        LOG.info("gateway.endpoint.readmitted to={} endpoint={}", group.target, this);
      } else if (failures >= FAILURES_TO_EJECT) {
        // This endpoint escaped ejection only as the last one. The outage was probably common to
        // all endpoints and has ended, so probe the others immediately.
        visit.peers().forEach(EndpointHealth::probeNow);
      }
      isEjected = false;
      failures = 0;
      probe = null;
    }
  }

  private void probeNow() {
    if (probe == null) {
      probeDueNanos = nanos();
    }
  }

  void failed(Visit visit) {
    synchronized (lock) {
      if (visit.equals(probe)) {
        backOff(Math.min(2 * backoffNanos, BACKOFF_MAX_NANOS));
      } else if (!isEjected) {
        failures = Math.min(failures + 1, FAILURES_TO_EJECT);
        if (failures == FAILURES_TO_EJECT && visit.hasAlternative()) {
          eject(visit);
        }
      }
    }
  }

  /**
   * Ejects the endpoint immediately, even the last one: requests still try it if no other is left,
   * and move on if they cannot connect.
   */
  void unreachable(Visit visit) {
    synchronized (lock) {
      if (!isEjected || visit.equals(probe)) {
        eject(visit);
      }
    }
  }

  private void eject(Visit visit) {
    if (!isEjected && visit.hasAlternative()) {
      LOG.warn("gateway.endpoint.ejected to={} endpoint={}", group.target, this);
    }
    backOff(BACKOFF_FIRST_NANOS);
    isEjected = true;
  }

  private void backOff(long nanos) {
    probe = null;
    backoffNanos = nanos;
    probeDueNanos = nanos() + nanos;
  }

  /** Ends an inconclusive attempt. If it was the probe, another follows after the same backoff. */
  void released(Visit visit) {
    if (isEjected) {
      synchronized (lock) {
        if (visit.equals(probe)) {
          backOff(backoffNanos);
        }
      }
    }
  }

  @Override
  public String toString() {
    return address instanceof InetSocketAddress inet
        ? NetUtil.toSocketAddressString(inet)
        : address.toString();
  }
}
