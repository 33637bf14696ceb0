package io.quorate.gateway.internal.call;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.gateway.internal.http.Exchange;
import org.jspecify.annotations.Nullable;

/** Splits calls between the stable and the canary version of a service, based on their headers. */
public final class SplitChannel extends Channel {
  private final String service;
  private final Canary canary;
  private final Channel stable;
  private final Channel candidate;

  /**
   * Creates a channel over both versions.
   *
   * @param stable receives the calls that {@code canary} does not select
   * @param candidate receives the calls that {@code canary} selects
   */
  public SplitChannel(String service, Canary canary, Channel stable, Channel candidate) {
    this.service = service;
    this.canary = canary;
    this.stable = stable;
    this.candidate = candidate;
  }

  @Override
  public String authority() {
    return stable.authority();
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return new ForwardingClientCall<>() {
      private @Nullable ClientCall<Q, A> chosen;

      @Override
      public void start(Listener<A> listener, Metadata headers) {
        boolean isCanary = canary.takes(service, headers);
        Exchange exchange = Backend.exchange(options);
        if (exchange != null) {
          exchange.split(isCanary);
        }
        chosen = (isCanary ? candidate : stable).newCall(method, options);
        super.start(listener, headers);
      }

      @Override
      public void cancel(@Nullable String message, @Nullable Throwable cause) {
        if (chosen != null) {
          super.cancel(message, cause);
        }
      }

      // start() chooses the delegate. gRPC allows only cancel() before it.
      @Override
      protected ClientCall<Q, A> delegate() {
        return requireNonNull(chosen, "chosen");
      }
    };
  }
}
