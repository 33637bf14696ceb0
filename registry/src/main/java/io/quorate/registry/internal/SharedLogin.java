package io.quorate.registry.internal;

import io.grpc.Metadata;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The login whose token all requests of an {@link EtcdClient} share. Used on the {@link EventLoop}.
 */
final class SharedLogin {
  /** Logs in at the member with this number, and returns the headers for requests. */
  private final IntFunction<CompletableFuture<Metadata>> authenticate;

  /** Null before the first login, and after its token was dropped. */
  private @Nullable CompletableFuture<Metadata> current;

  private long number;
  private Metadata latestHeaders = new Metadata();
  private boolean isRefreshing;

  SharedLogin(IntFunction<CompletableFuture<Metadata>> authenticate) {
    this.authenticate = authenticate;
  }

  /** Returns the headers for a request, after logging in at this member if there is no token. */
  CompletableFuture<Metadata> headers(int member) {
    if (current == null || current.isCompletedExceptionally()) {
      number++;
      current = authenticate.apply(member).thenApply(headers -> latestHeaders = headers);
    }
    return current;
  }

  /** Returns the sequence number of the login that {@link #headers} belong to. */
  long number() {
    return number;
  }

  /** Returns the headers of the last successful login, even if its token has been dropped. */
  Metadata latestHeaders() {
    return latestHeaders;
  }

  /** Returns whether there is a token, and no login is in progress. */
  boolean isSettled() {
    return current != null
        && current.isDone()
        && !current.isCompletedExceptionally()
        && !isRefreshing;
  }

  /** Makes the next request log in, unless the rejected login has already been replaced. */
  void drop(long rejected) {
    if (rejected == number) {
      current = null;
    }
  }

  /**
   * Replaces a rejected login in the background, unless another login has begun since. Requests
   * keep the old token meanwhile, and also if this login fails.
   */
  void refresh(long rejected, int member) {
    if (rejected != number || !isSettled()) {
      return;
    }
    isRefreshing = true;
    var unused =
        authenticate
            .apply(member)
            .whenComplete(
                (headers, failed) -> {
                  isRefreshing = false;
                  if (failed == null && rejected == number) {
                    number++;
                    latestHeaders = headers;
                    current = CompletableFuture.completedFuture(headers);
                  }
                });
  }
}
