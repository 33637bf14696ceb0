package io.quorate.registry.internal;

import io.grpc.Status;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Timers;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LeaseKeepAliveRequest;
import io.quorate.etcd.api.LeaseRevokeRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one lease alive for as long as it is wanted: renews it every third of its time, and gets a
 * new one when etcd has ended it. The ids are chosen here, so that a grant whose answer was lost is
 * asked for again under the same id, and leaves no lease behind.
 *
 * <p>A lease that was not renewed in time is not given up: etcd may have extended it, as it does
 * after the election of a leader.
 *
 * <p>Used on the {@link EventLoop}.
 */
public final class LeaseKeeper {
  private static final Logger log = LoggerFactory.getLogger(LeaseKeeper.class);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  /** What others have to know. */
  public interface Listener {
    /** There is a new lease: keys of the one before are gone. */
    void granted();

    /** The lease was overdue, and lives after all: its keys are there unless they were deleted. */
    void recovered();

    /** The lease was renewed. */
    default void renewed(long id) {}
  }

  private final EventLoop loop;
  private final EtcdClient client;
  private final Duration ttl;
  private final Retry pauses;
  private final Duration spread;
  private final LongSupplier ids;
  private final Listener listener;

  /** The present lease, or the one that is asked for; 0 for none. */
  private long id;

  private volatile boolean isGranted;

  /** When the last request was sent that has certainly extended the lease. */
  private volatile long renewedNanos;

  /**
   * Whether the time for the next lease was drawn and has not come: it is not asked for earlier.
   */
  private boolean isReplacing;

  private int failures;
  private Timers.Timer next = () -> {};
  private boolean isClosed;

  /**
   * A lease that does not exist yet.
   *
   * @param ttl whole seconds
   * @param spread after an outage the new lease is asked for within this time, at random: other
   *     processes have lost theirs too
   * @param ids new ids, positive and random
   * @param listener told what happens to it
   */
  public LeaseKeeper(
      EventLoop loop,
      EtcdClient client,
      Duration ttl,
      Duration spread,
      LongSupplier ids,
      Listener listener) {
    this.loop = loop;
    this.client = client;
    this.ttl = ttl;
    this.spread = spread;
    this.ids = ids;
    this.listener = listener;
    Duration third = ttl.dividedBy(3);
    Duration longest = third.compareTo(LONGEST_PAUSE) < 0 ? third : LONGEST_PAUSE;
    pauses = new Retry(longest.dividedBy(32), longest, Integer.MAX_VALUE, 1);
  }

  /** The lease; 0 while there is none. */
  public long id() {
    return isGranted ? id : 0;
  }

  /** Whether the lease may have ended: it was not renewed for its whole time. */
  public boolean isOverdue() {
    return loop.nanos() - renewedNanos >= ttl.toNanos();
  }

  /**
   * How long the lease certainly lives, less a fifth of its time: the holder of a lock has to stop
   * by then.
   */
  public Duration untilEnding() {
    long end = renewedNanos + ttl.toNanos() / 5 * 4;
    return Duration.ofNanos(Math.max(0, end - loop.nanos()));
  }

  /** Whether {@link #untilEnding} is over; any thread. */
  public boolean isEnding() {
    return !isGranted || untilEnding().isZero();
  }

  /** Asks for the lease if there is none. */
  public void begin() {
    if (id == 0 && !isClosed && !isReplacing) {
      ask();
    }
  }

  private void ask() {
    id = ids.getAsLong();
    renewedNanos = loop.nanos();
    grant();
  }

  private void grant() {
    long wanted = id;
    long asked = loop.nanos();
    var unused =
        client
            .call(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setID(wanted).setTTL(ttl.toSeconds()).build())
            .whenComplete(
                (answer, failed) -> {
                  if (isClosed) {
                    end(wanted);
                  } else if (failed == null) {
                    lives(asked);
                  } else if (isOurs(failed)) {
                    renew(); // Nobody knows how much of its time is over.
                  } else {
                    failures++;
                    next = loop.again(pauses, failures, this::grant);
                  }
                });
  }

  private void end(long lease) {
    var unused = revoke(lease);
  }

  /** The id is random: if it exists, an earlier answer was lost. */
  private static boolean isOurs(Throwable failed) {
    Status status = Status.fromThrowable(failed);
    return status.getCode() == Status.Code.FAILED_PRECONDITION
        && String.valueOf(status.getDescription()).contains("lease already exists");
  }

  /** The lease lives for its whole time from when a request was sent. */
  private void lives(long asked) {
    boolean isNew = !isGranted;
    boolean wasOverdue = isOverdue();
    failures = 0;
    isGranted = true;
    renewedNanos = asked;
    long untilDue = asked + ttl.toNanos() / 3 - loop.nanos();
    next = loop.after(Duration.ofNanos(Math.max(untilDue, ttl.toNanos() / 100)), this::renew);
    if (isNew) {
      listener.granted();
    } else if (wasOverdue) {
      listener.recovered();
    }
  }

  /** One renewal at a time. */
  private void renew() {
    long renewed = id;
    long asked = loop.nanos();
    var unused =
        client
            .hedged(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveRequest.newBuilder().setID(renewed).build(),
                ttl.dividedBy(10))
            .whenComplete(
                (answer, failed) -> {
                  if (isClosed || id != renewed) {
                    return;
                  }
                  if (failed != null) {
                    failures++;
                    next = loop.again(pauses, failures, this::renew);
                  } else if (answer.getTTL() > 0) {
                    // grpc-proxy reports the remaining time if its own renewal has failed.
                    lives(
                        asked
                            - TimeUnit.SECONDS.toNanos(
                                Math.max(0, ttl.toSeconds() - answer.getTTL())));
                    listener.renewed(renewed);
                  } else {
                    log.warn("registry.lease.ended lease={}", Long.toHexString(id));
                    replace();
                  }
                });
  }

  /** The lease is gone, as a failed request has said. */
  public void ended(long lease) {
    if (isGranted && id == lease && !isClosed) {
      replace();
    }
  }

  private void replace() {
    next.cancel();
    isGranted = false;
    id = 0;
    isReplacing = true;
    next =
        loop.after(
            isOverdue() ? loop.jitter(spread) : Duration.ZERO,
            () -> {
              isReplacing = false;
              begin();
            });
  }

  /** Ends the lease, with its keys; the future completes when that is done or given up. */
  public CompletableFuture<Void> close() {
    if (isClosed) {
      return CompletableFuture.completedFuture(null);
    }
    isClosed = true;
    next.cancel();
    return id == 0 ? CompletableFuture.completedFuture(null) : revoke(id);
  }

  private CompletableFuture<Void> revoke(long lease) {
    return client
        .call(
            LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(lease).build())
        .handle((answer, failed) -> null);
  }
}
