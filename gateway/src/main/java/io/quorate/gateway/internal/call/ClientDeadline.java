package io.quorate.gateway.internal.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;

/**
 * The deadline that a client has chosen. It is propagated to the upstream but hidden from the
 * route's policy, which would count each expiry as a failure: one client with a short deadline
 * could then open the circuit breaker for all clients. The policy sees a cancelled call instead.
 *
 * @param expire cancels the call and sends the error to the client; runs on the call's event loop
 */
public record ClientDeadline(Deadline deadline, Runnable expire) {
  static final CallOptions.Key<ClientDeadline> KEY = CallOptions.Key.create("client-deadline");

  /**
   * Returns the options without the client's deadline. {@link Restoring} adds it back after the
   * policy.
   */
  public static CallOptions hidden(CallOptions options) {
    ClientDeadline client = options.getOption(KEY);
    return client != null && client.deadline.equals(options.getDeadline())
        ? options.withDeadline(null)
        : options;
  }

  /** Gives each attempt the client's deadline, unless it has an earlier one. */
  public static final class Restoring implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      ClientDeadline client = options.getOption(KEY);
      Deadline own = options.getDeadline();
      if (client == null || (own != null && own.isBefore(client.deadline))) {
        return next.newCall(method, options);
      }
      return new ClosingCall<>(
          next.newCall(method, options.withDeadline(client.deadline)),
          (status, trailers, listener) -> {
            if (!status.isOk() && client.deadline.isExpired()) {
              client.expire.run();
            }
            listener.onClose(status, trailers);
          });
    }
  }
}
