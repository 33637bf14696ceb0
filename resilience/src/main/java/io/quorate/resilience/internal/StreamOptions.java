package io.quorate.resilience.internal;

import io.grpc.CallOptions;

/** Call options that change how a policy treats a streaming gRPC call. */
public final class StreamOptions {
  /**
   * Marks a stream that waits for occasional events. A gRPC server usually sends its headers with
   * the first event, so silence is no evidence of a failure. Such a stream holds no probe of the
   * circuit breaker, and its timeout is not counted; its headers and other errors are.
   */
  public static final CallOptions.Key<Boolean> SUBSCRIPTION =
      CallOptions.Key.createWithDefault("quorate-subscription", false);

  private StreamOptions() {}
}
