package io.quorate.gateway.internal.call;

import static java.util.Objects.requireNonNull;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.DescriptorProtos.MethodOptions;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.ExtensionLite;
import io.grpc.MethodDescriptor.MethodType;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.json.JsonSettings;
import io.quorate.gateway.internal.path.PathMatcher;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Maps requests to gRPC methods. Immutable: a reload builds a new table. */
public final class RouteTable {
  /** The name of the catch-all route, which serves every service without its own route. */
  public static final String ANY_SERVICE = "*";

  /**
   * The accepted gRPC paths. Percent escapes and dot segments are excluded, because an upstream
   * could normalize them into the path of another service and so bypass its access control.
   */
  private static final Pattern GRPC_PATH = Pattern.compile("/(\\w[\\w.-]*)/\\w[\\w.-]*");

  private final Map<String, Target> methods;
  private final Map<String, Backend> services;
  private final Set<String> unknown;
  private final PathMatcher<JsonRule> rules;
  private final List<String> lines;
  private final List<JsonRule> bindings;
  private final List<ServiceDescriptor> descriptors;
  private final Function<Exchange, Exchange.@Nullable Listener> fallback;

  private RouteTable(Builder builder) {
    this.methods = Map.copyOf(builder.methods);
    this.services = Map.copyOf(builder.services);
    this.unknown = Set.copyOf(builder.unknown);
    this.rules = builder.rules.build();
    this.lines = List.copyOf(builder.lines);
    this.bindings = List.copyOf(builder.bindings);
    this.descriptors = List.copyOf(builder.descriptors);
    this.fallback = builder.fallback;
  }

  /** Builds a table, one service at a time. */
  public static final class Builder {
    private final JsonSettings settings;
    private final Map<String, Target> methods = new HashMap<>();
    private final Map<String, Backend> services = new HashMap<>();
    private final Set<String> unknown = new TreeSet<>();
    private final PathMatcher.Builder<JsonRule> rules = new PathMatcher.Builder<>();
    private final List<String> lines = new ArrayList<>();
    private final List<JsonRule> bindings = new ArrayList<>();
    private final List<ServiceDescriptor> descriptors = new ArrayList<>();
    private Function<Exchange, Exchange.@Nullable Listener> fallback = exchange -> null;

    /** Creates an empty builder whose routes transcode with the given settings. */
    public Builder(JsonSettings settings) {
      this.settings = settings;
    }

    /**
     * Adds a service and the routes of its {@code google.api.http} annotations.
     *
     * @param others additional rules, each with a method name as its selector
     * @throws IllegalArgumentException if a rule is invalid; the message names the method
     */
    public Builder add(ServiceDescriptor service, Backend backend, List<HttpRule> others) {
      services.put(service.getFullName(), backend);
      descriptors.add(service);
      for (MethodDescriptor method : service.getMethods()) {
        String name = service.getFullName() + "/" + method.getName();
        Target target = Target.of(backend, service.getFullName(), name, type(method));
        methods.put("/" + name, target);
        rules(method).forEach(rule -> add(rule, target, method));
      }
      for (HttpRule rule : others) {
        MethodDescriptor method = service.findMethodByName(rule.getSelector());
        if (method == null) {
          throw new IllegalArgumentException(
              "http: \"%s\" (expected: a method of %s)"
                  .formatted(rule.getSelector(), service.getFullName()));
        }
        add(rule, requireNonNull(methods.get(path(method))), method);
      }
      return this;
    }

    /** Adds a service for gRPC and gRPC-Web clients only, without JSON transcoding. */
    public Builder addPassedThrough(String service, Backend backend) {
      lines.add("gRPC   /" + service + "/*");
      services.put(service, backend);
      return this;
    }

    /** Adds a service whose descriptor is not available yet. gRPC clients can already call it. */
    public Builder addUnknown(String service, Backend backend, String why) {
      lines.add(service + ": its paths are not known yet: " + why);
      services.put(service, backend);
      unknown.add(service);
      return this;
    }

    /** Adds a line to the description of the service that was added last. */
    public void describe(String line) {
      lines.add(line);
    }

    /** Sets the handler for requests that no service takes; it returns null to decline one. */
    public Builder fallback(
        Function<Exchange, Exchange.@Nullable Listener> handler, List<String> description) {
      fallback = handler;
      lines.addAll(description);
      return this;
    }

    private void add(HttpRule rule, Target target, MethodDescriptor method) {
      if (target.rules().visibility() == CallRules.Visibility.NONE) {
        return;
      }
      try {
        JsonRule json = JsonRule.of(target, method, rule, settings);
        JsonRule replaced = rules.add(json.verb(), json.path(), json);
        bindings.add(json);
        lines.add(
            "%-6s %s → %s%s"
                .formatted(
                    json.verb(),
                    JsonRule.template(rule),
                    method.getFullName(),
                    replaced == null ? "" : ", not " + replaced.method().getFullName()));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(method.getFullName() + ": " + e.getMessage(), e);
      }
    }

    /** Returns the table. The builder must not be used afterwards. */
    public RouteTable build() {
      return new RouteTable(this);
    }
  }

  private static MethodType type(MethodDescriptor method) {
    if (method.isClientStreaming()) {
      return method.isServerStreaming() ? MethodType.BIDI_STREAMING : MethodType.CLIENT_STREAMING;
    }
    return method.isServerStreaming() ? MethodType.SERVER_STREAMING : MethodType.UNARY;
  }

  private static List<HttpRule> rules(MethodDescriptor method) {
    // Typed so that the compiler picks the overloads that every supported protobuf runtime has.
    ExtensionLite<MethodOptions, HttpRule> http = AnnotationsProto.http;
    if (!method.getOptions().hasExtension(http)) {
      return List.of();
    }
    HttpRule first = method.getOptions().getExtension(http);
    List<HttpRule> rules = new ArrayList<>(List.of(first));
    rules.addAll(first.getAdditionalBindingsList());
    return rules;
  }

  private static String path(MethodDescriptor method) {
    return "/" + method.getService().getFullName() + "/" + method.getName();
  }

  /** Returns the target for a gRPC path, {@code /SERVICE/METHOD}, or null if it has no route. */
  @Nullable Target method(String path) {
    Target known = methods.get(path);
    if (known != null) {
      return known;
    }
    // A newer server may have methods that its descriptor did not have.
    Matcher parts = GRPC_PATH.matcher(path);
    if (!parts.matches()) {
      return null;
    }
    String service = parts.group(1);
    // Some servers ignore case, so a name that differs from a routed service only in case must not
    // reach the catch-all route. It would bypass that service's access control.
    if (!services.containsKey(service)
        && services.keySet().stream().noneMatch(service::equalsIgnoreCase)) {
      service = ANY_SERVICE;
    }
    Backend backend = services.get(service);
    return backend == null
        ? null
        : Target.of(backend, service, path.substring(1), MethodType.UNKNOWN);
  }

  PathMatcher.Result<JsonRule> match(String method, String path) {
    return rules.match(method, path);
  }

  Function<Exchange, Exchange.@Nullable Listener> fallback() {
    return fallback;
  }

  /**
   * Offers a CORS preflight to the HTTP routes; returns null if the request that it announces is
   * not theirs.
   */
  public Exchange.@Nullable Listener forwardPreflight(Exchange exchange) {
    String method = String.valueOf(exchange.request().get("access-control-request-method"));
    Target grpc = method(exchange.path());
    try {
      if ((grpc != null && !grpc.route().equals(ANY_SERVICE))
          || match(method, exchange.path()) instanceof PathMatcher.Found) {
        return null;
      }
    } catch (IllegalArgumentException malformed) {
      // Only an HTTP route can serve such a path.
    }
    return fallback.apply(exchange);
  }

  /** Returns the services whose descriptors are not available yet. */
  public Set<String> unknown() {
    return unknown;
  }

  /** Returns the services whose descriptors are known. */
  public List<ServiceDescriptor> descriptors() {
    return descriptors;
  }

  /** Returns whether gRPC clients must not see or call a method of {@link #descriptors}. */
  public boolean isHidden(MethodDescriptor method) {
    return requireNonNull(methods.get(path(method))).rules().visibility()
        != CallRules.Visibility.ALL;
  }

  /** Returns the transcoding rules in the order in which they were added. */
  public List<JsonRule> bindings() {
    return bindings;
  }

  /** Returns a human-readable line for each rule, and for each service without a descriptor. */
  public List<String> lines() {
    return lines;
  }
}
