package io.quorate.gateway.internal.config;

import static java.util.Objects.requireNonNull;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The server reflection calls for one revision of the routes. Different targets are queried
 * concurrently, so that the timeouts of unresponsive servers do not add up.
 *
 * <p>Each target begins when the previous one has responded, or has had a short head start. If all
 * connected at once, their TLS handshakes could use up the timeouts of healthy servers.
 *
 * <p>A target gets one lookup at a time, because a burst could exceed its limit on concurrent
 * calls. Once one has timed out, its remaining lookups start together. Not thread-safe.
 *
 * <p>Unresponsive gRPC servers thus delay a start or reload by about 10 s in all, plus 0.2 s for
 * each.
 */
final class ReflectionLookups implements AutoCloseable {
  private static final Duration HEAD_START = Duration.ofMillis(200);

  private final DescriptorCache cache;
  private final Duration headStart;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Future<DescriptorFiles>> byService = new HashMap<>();

  /** Completes when a target's next lookup may start, with whether that target has timed out. */
  private final Map<String, CompletableFuture<Boolean>> nextTurns = new HashMap<>();

  /** Completes, always with false, when the next new target may begin. */
  private CompletableFuture<Boolean> nextTarget = CompletableFuture.completedFuture(false);

  ReflectionLookups(DescriptorCache cache) {
    this(cache, HEAD_START);
  }

  ReflectionLookups(DescriptorCache cache, Duration headStart) {
    this.cache = cache;
    this.headStart = headStart;
  }

  /** Starts the lookup of a service in the background, without waiting for its turn. */
  void start(ServiceRoute route, Channel channel) {
    CompletableFuture<Boolean> nextTurn = new CompletableFuture<>();
    Future<Boolean> sameTarget = nextTurns.put(route.target(), nextTurn);
    Future<Boolean> turn = sameTarget == null ? nextTarget : sameTarget;
    if (sameTarget == null) {
      nextTarget = nextTarget.thenCompose(hasBegun -> endOfHeadStart(nextTurn));
    }
    byService.put(route.name(), threads.submit(() -> lookUp(route, channel, turn, nextTurn)));
  }

  private CompletableFuture<Boolean> endOfHeadStart(CompletableFuture<Boolean> firstLookup) {
    return firstLookup
        .thenApply(hasTimedOut -> false)
        .completeOnTimeout(false, headStart.toNanos(), TimeUnit.NANOSECONDS);
  }

  private DescriptorFiles lookUp(
      ServiceRoute route,
      Channel channel,
      Future<Boolean> turn,
      CompletableFuture<Boolean> nextTurn)
      throws StatusException, InterruptedException, ExecutionException {
    try {
      boolean hasTimedOut = turn.get();
      if (hasTimedOut) {
        nextTurn.complete(true);
      }
      return ReflectionClient.filesOf(channel, route.name(), cache);
    } catch (StatusException e) {
      nextTurn.complete(e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED);
      throw e;
    } finally {
      nextTurn.complete(false);
    }
  }

  /** Waits for a lookup that was started, and fails as {@link ReflectionClient#filesOf} does. */
  DescriptorFiles filesOf(ServiceRoute route) throws StatusException, InterruptedException {
    try {
      return requireNonNull(byService.remove(route.name())).get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StatusException failure) {
        throw failure;
      }
      throw e.getCause() instanceof RuntimeException other ? other : new IllegalStateException(e);
    }
  }

  /** Cancels the lookups that are still running, as after a rejected file, and waits for them. */
  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
