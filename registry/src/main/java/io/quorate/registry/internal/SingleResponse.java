package io.quorate.registry.internal;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.time.Timers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A call that ends with its first response, or after a timeout. Its future completes on the loop.
 */
final class SingleResponse<R> extends ClientCall.Listener<R> {
  /** The status codes of the etcd errors that callers distinguish, by error message. */
  private static final Map<String, Status> CODES =
      Map.of(
          "invalid auth token",
          Status.UNAUTHENTICATED,
          "revision of auth store is old",
          Status.INVALID_ARGUMENT,
          "user name is empty",
          Status.INVALID_ARGUMENT,
          "request is too large",
          Status.INVALID_ARGUMENT,
          "too many operations in txn request",
          Status.INVALID_ARGUMENT,
          "permission denied",
          Status.PERMISSION_DENIED,
          "requested lease not found",
          Status.NOT_FOUND,
          "mvcc: required revision has been compacted",
          Status.OUT_OF_RANGE,
          "mvcc: required revision is a future revision",
          Status.OUT_OF_RANGE,
          "mvcc: database space exceeded",
          Status.RESOURCE_EXHAUSTED);

  private final CompletableFuture<R> response = new CompletableFuture<>();
  private final EventLoop loop;
  private Timers.Timer limit = () -> {};

  private SingleResponse(EventLoop loop) {
    this.loop = loop;
  }

  /**
   * Sends the request. A stream stays open until the response, because etcd's grpc-proxy ends a
   * half-closed one without responding.
   *
   * @param staysOpen is asked after each timeout whether to wait for another one
   */
  static <Q, R> CompletableFuture<R> send(
      EventLoop loop,
      ClientCall<Q, R> call,
      boolean isStream,
      Q request,
      Duration timeout,
      BooleanSupplier staysOpen) {
    SingleResponse<R> listener = new SingleResponse<>(loop);
    listener.cancelAfter(timeout, call, staysOpen);
    call.start(listener, new Metadata());
    call.request(2);
    call.sendMessage(request);
    if (!isStream) {
      call.halfClose();
    }
    return listener.response.whenComplete((value, failed) -> {
      listener.limit.cancel();
      if (isStream && failed == null) {
        halfClose(call);
      }
    });
  }

  private void cancelAfter(Duration timeout, ClientCall<?, ?> call, BooleanSupplier staysOpen) {
    limit =
        loop.after(
            timeout,
            () -> {
              if (staysOpen.getAsBoolean()) {
                cancelAfter(timeout, call, staysOpen);
              } else {
                call.cancel(EtcdError.NO_RESPONSE + timeout, null);
              }
            });
  }

  private static void halfClose(ClientCall<?, ?> call) {
    try {
      call.halfClose();
    } catch (IllegalStateException cancelled) {
      // The timeout cancelled the call just as the response arrived.
    }
  }

  @Override
  public void onMessage(R value) {
    loop.execute(() -> response.complete(value));
  }

  /** A proxy may close a call with OK although it has delivered no response. */
  @Override
  public void onClose(Status status, Metadata trailers) {
    loop.execute(() -> {
      if (!response.isDone()) {
        response.completeExceptionally(
            (status.isOk() ? Status.INTERNAL.withDescription("no response") : restoreCode(status))
                .asRuntimeException(trailers));
      }
    });
  }

  /** Restores the status code of an error, since etcd's grpc-proxy forwards only the message. */
  private static Status restoreCode(Status status) {
    Status known =
        status.getCode() == Status.Code.UNKNOWN
            ? CODES.get(String.valueOf(status.getDescription()).replace("etcdserver: ", ""))
            : null;
    return known == null ? status : known.withDescription(status.getDescription());
  }
}
