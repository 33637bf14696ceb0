package io.quorate.registry.internal;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.time.Timers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A call that ends with its first response, or after a timeout. Its future completes on the loop.
 */
final class SingleResponse<R> extends ClientCall.Listener<R> {
  private final CompletableFuture<R> response = new CompletableFuture<>();
  private final EventLoop loop;

  private SingleResponse(EventLoop loop) {
    this.loop = loop;
  }

  /**
   * Sends the request. A stream stays open until the response, because etcd's grpc-proxy ends a
   * half-closed one without responding.
   */
  static <Q, R> CompletableFuture<R> send(
      EventLoop loop, ClientCall<Q, R> call, boolean isStream, Q request, Duration timeout) {
    SingleResponse<R> listener = new SingleResponse<>(loop);
    Timers.Timer limit =
        loop.after(timeout, () -> call.cancel(Failover.NO_RESPONSE + timeout, null));
    call.start(listener, new Metadata());
    call.request(2);
    call.sendMessage(request);
    if (!isStream) {
      call.halfClose();
    }
    return listener.response.whenComplete(
        (value, failed) -> {
          limit.cancel();
          if (isStream && failed == null) {
            halfClose(call);
          }
        });
  }

  private static void halfClose(ClientCall<?, ?> call) {
    try {
      call.halfClose();
    } catch (IllegalStateException cancelled) {
      // The response has crossed the timeout.
    }
  }

  @Override
  public void onMessage(R value) {
    loop.execute(() -> response.complete(value));
  }

  /** A proxy may close a call with OK although it has delivered no response. */
  @Override
  public void onClose(Status status, Metadata trailers) {
    loop.execute(
        () -> {
          if (!response.isDone()) {
            response.completeExceptionally(
                (status.isOk() ? Status.INTERNAL.withDescription("no response") : status)
                    .asRuntimeException(trailers));
          }
        });
  }
}
