package io.quorate.registry.grpc;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerStreamTracer;
import io.quorate.core.time.Ticker;
import io.quorate.registry.Instance;
import io.quorate.registry.Registration;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shuts a gRPC server down gracefully, without failing a call. The instance is marked as draining,
 * and the server keeps serving until its clients have moved away, which is assumed after 2 s
 * without a new call, or after 15 s at most. Only then are the server and the registration closed.
 *
 * <pre>{@code
 * ServerDrain drain = new ServerDrain();
 * Server server = builder.addStreamTracerFactory(drain).build().start();
 * …
 * drain.end(registration, server);
 * }</pre>
 */
public final class ServerDrain extends ServerStreamTracer.Factory {
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(15);

  private final Ticker ticker;
  private final Duration quiet;
  private final AtomicLong lastCallNanos;

  /** Creates a drain for one server; add it with {@code addStreamTracerFactory}. */
  public ServerDrain() {
    this(Ticker.system(), Duration.ofSeconds(2));
  }

  ServerDrain(Ticker ticker, Duration quiet) {
    this.ticker = ticker;
    this.quiet = quiet;
    lastCallNanos = new AtomicLong(ticker.nanos());
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    lastCallNanos.set(ticker.nanos());
    return new ServerStreamTracer() {};
  }

  /**
   * Returns the remaining drain time, which ends after 2 s without a new call or after 15 s in
   * total.
   *
   * @param sinceNanos when the server was marked as draining
   */
  Duration left(long sinceNanos) {
    long now = ticker.nanos();
    long untilQuiet = Math.max(lastCallNanos.get() - sinceNanos, 0) + quiet.toNanos();
    long left = Math.min(untilQuiet, DRAIN_TIMEOUT.toNanos()) - (now - sinceNanos);
    return Duration.ofNanos(Math.max(0, left));
  }

  /**
   * Drains and shuts down the server, and closes its registration. Blocks until clients have moved
   * away and calls in flight have completed, for at most 30 s, and then waits for etcd.
   *
   * @throws InterruptedException if the thread is interrupted, in which case the server is shut
   *     down immediately
   */
  public void end(Registration registration, Server server) throws InterruptedException {
    registration.update(instance -> instance.status(Instance.Status.DRAINING));
    try {
      long since = ticker.nanos();
      for (Duration left = left(since); !left.isZero(); left = left(since)) {
        TimeUnit.NANOSECONDS.sleep(left.toNanos());
      }
      server.shutdown();
      server.awaitTermination(DRAIN_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } finally {
      server.shutdownNow();
      registration.close();
    }
  }
}
