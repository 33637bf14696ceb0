package io.quorate.gateway.internal.call;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.quorate.gateway.internal.guard.AccessControl;
import io.quorate.gateway.internal.http.Exchange;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How the calls of a gRPC service are admitted and forwarded.
 *
 * @param methods the backends of methods that have rules of their own, by {@code SERVICE/METHOD} or
 *     {@code SERVICE/*}
 */
public record Backend(
    Channel channel, AccessControl guard, CallRules rules, Map<String, Backend> methods) {
  private static final CallOptions.Key<Relay> RELAY = CallOptions.Key.create("relay");

  /**
   * For use in front of an application's filters: keeps {@link #exchange} valid if they replace the
   * executor.
   */
  public static final ClientInterceptor KEEPS_EXCHANGE =
      new ClientInterceptor() {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
          return next.newCall(method, options.withOption(RELAY, requireNonNull(relay(options))));
        }
      };

  /**
   * Returns the client's request for which a call is made, or null for the gateway's own calls. It
   * is found through the executor, because a custom option is expensive to add to each call.
   */
  public static @Nullable Exchange exchange(CallOptions options) {
    Relay relay = relay(options);
    return relay == null ? null : relay.exchange();
  }

  static @Nullable Relay relay(CallOptions options) {
    return options.getExecutor() instanceof Relay relay ? relay : options.getOption(RELAY);
  }

  /** Folds the case of names: some servers ignore it, and no spelling may bypass a rule. */
  public Backend {
    methods =
        methods.entrySet().stream()
            .collect(
                Collectors.toUnmodifiableMap(each -> fold(each.getKey()), Map.Entry::getValue));
  }

  /** Creates a backend with the default rules for all methods. */
  public Backend(Channel channel, AccessControl guard) {
    this(channel, guard, CallRules.DEFAULTS, Map.of());
  }

  private static String fold(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /** Returns the backend of the method {@code SERVICE/METHOD}. */
  Backend of(String method) {
    if (methods.isEmpty()) {
      return this;
    }
    String name = fold(method);
    Backend service = methods.getOrDefault(name.substring(0, name.indexOf('/')) + "/*", this);
    return methods.getOrDefault(name, service);
  }
}
