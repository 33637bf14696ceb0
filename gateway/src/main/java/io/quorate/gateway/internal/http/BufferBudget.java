package io.quorate.gateway.internal.http;

import io.netty.channel.EventLoop;
import io.netty.util.internal.PlatformDependent;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the total bytes buffered between clients and upstreams. The gateway applies back-pressure
 * and then sheds load as usage grows; see {@link Level}. Thread-safe.
 *
 * <p>The restrictions grow with the used part of the budget:
 *
 * <ul>
 *   <li>Beyond 1/4, each request's queues shrink from about 128 to 12 KiB, and HTTP/2 upload
 *       windows from at most 4 MiB to 64 KiB.
 *   <li>Beyond 3/4, new gRPC response streams wait, which leaves room for other requests.
 *   <li>Beyond 13/16, new HTTP uploads above 64 KiB get 503, and so do responses to GET whose
 *       {@code Content-Length} or first message exceeds 64 KiB.
 *   <li>Beyond 7/8, uploads that their upstream does not read fail, as do gRPC calls that need more
 *       than they have reserved.
 *   <li>When all is used, new calls to gRPC services wait, and other requests get 503. Unary calls
 *       have their own queue, so they never wait behind streams.
 * </ul>
 *
 * <p>A paused download from a TLS upstream counts 64 KiB more. An upload that its upstream does not
 * read keeps its share until a timeout, even if the HTTP/1.1 client has gone. {@code /health}
 * ignores the budget, because removing a full gateway would overload the others.
 */
public final class BufferBudget {
  private static final Logger LOG = LoggerFactory.getLogger(BufferBudget.class);

  /** A transfer of at most this size is small, and is served until the budget is full. */
  public static final int SMALL_BYTES = 64 << 10;

  /** Shares are counted in whole multiples of this, so small calls skip the shared counter. */
  private static final int GRANULE_BYTES = 1 << 10;

  /** How full the budget is, named for the restriction that applies beyond it. */
  public enum Level {
    /** Reads and write queues become small, and HTTP/2 windows shrink. */
    BACK_PRESSURE(4),
    /** Streams reserve no more windows, which leaves room for other requests. */
    REFUSE_WINDOWS(12),
    /** Transfers that are known to be large wait or get 503 before they begin. */
    REFUSE_LARGE(13),
    /** A request fails if it needs more memory and back-pressure cannot prevent that. */
    REFUSE_GROWTH(14),
    /** Every new request gets 503. */
    REFUSE_ALL(16);

    private final int sixteenths;

    Level(int sixteenths) {
      this.sixteenths = sixteenths;
    }
  }

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final LogThrottle refusals = new LogThrottle();
  private final Map<EventLoop, BudgetQueue> streams = new ConcurrentHashMap<>();
  private final Map<EventLoop, BudgetQueue> unaryCalls = new ConcurrentHashMap<>();
  private volatile boolean hasSubscriptions;

  /** Creates an unused budget. */
  public BufferBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /**
   * Returns half of the direct memory; the other half covers partly used buffers and the pool's
   * fragmentation. A smaller heap counts instead, because gRPC messages wait there.
   */
  static long defaultBytes() {
    return Math.min(PlatformDependent.maxDirectMemory(), Runtime.getRuntime().maxMemory()) / 2;
  }

  /** Returns the HTTP/2 window for each response of a gRPC service, under a budget of this size. */
  public static int serviceWindow(long limitBytes) {
    return Math.clamp(limitBytes / 2048, 32 << 10, 256 << 10);
  }

  /** Returns the size of the budget. */
  public long limitBytes() {
    return limitBytes;
  }

  /** Returns the bytes that are buffered or reserved. */
  public long usedBytes() {
    return usedBytes.get();
  }

  /** Returns whether a level's restriction applies. */
  public boolean exceeds(Level level) {
    return !fits(0, level);
  }

  /** Records that some calls charge no more than the bytes of their frames, from now on. */
  public void noteSubscription() {
    hasSubscriptions = true;
  }

  /** Returns whether a frame must not keep its read buffer allocated; see {@link FrameCopies}. */
  boolean needsFrameCopies() {
    return hasSubscriptions || exceeds(Level.BACK_PRESSURE);
  }

  boolean fits(long moreBytes, Level level) {
    return usedBytes.get() + moreBytes <= limitBytes / 16 * level.sixteenths;
  }

  /** Returns the streams, or the unary calls, of one event loop that wait for room. */
  public BudgetQueue queue(EventLoop loop, boolean ofStreams) {
    return (ofStreams ? streams : unaryCalls).computeIfAbsent(loop, BudgetQueue::new);
  }

  /** Logs that a request is refused, and returns the error for its client. */
  public OutOfBuffers refuse() {
    long count = refusals.count();
    if (count > 0) {
      LOG.warn(
          "gateway.buffers.exhausted limit={} used={} count={}", limitBytes, usedBytes(), count);
    }
    return new OutOfBuffers("the gateway's buffers are full");
  }

  /** The bytes charged to one owner, which must release them all. Confined to one thread. */
  public final class Share {
    private long bytes;

    /** Returns the bytes that are held. */
    public long bytes() {
      return bytes;
    }

    /** Sets the charge, even if that exceeds the budget. */
    public void set(long total) {
      long granules = total / GRANULE_BYTES - bytes / GRANULE_BYTES;
      bytes = total;
      if (granules != 0) {
        usedBytes.addAndGet(granules * GRANULE_BYTES);
      }
    }

    /** Records further bytes, or returns some if the number is negative. */
    public void add(long more) {
      set(bytes + more);
    }

    /** Raises the share to at least this size; returns false if that would exceed the level. */
    public boolean tryReserve(long total, Level level) {
      // One share may exceed the level while the others hold at most an eighth of the budget.
      // Otherwise a message that is larger than the level could never be forwarded.
      if (total > bytes && !fits(total - bytes, level) && usedBytes() - bytes > limitBytes / 8) {
        return false;
      }
      set(Math.max(bytes, total));
      return true;
    }
  }
}
