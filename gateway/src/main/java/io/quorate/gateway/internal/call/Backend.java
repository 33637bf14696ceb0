package io.quorate.gateway.internal.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.quorate.gateway.internal.guard.AccessControl;
import io.quorate.gateway.internal.http.Exchange;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How the calls of a gRPC service are admitted and forwarded.
 *
 * @param methods the backends of methods that have rules of their own, by {@code SERVICE/METHOD} or
 *     {@code SERVICE/*}
 */
public record Backend(
    Channel channel, AccessControl guard, CallRules rules, Map<String, Backend> methods) {
  /** The client's request for which a call is made. */
  public static final CallOptions.Key<Exchange> EXCHANGE = CallOptions.Key.create("exchange");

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
