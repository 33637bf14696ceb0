package io.quorate.registry.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.quorate.registry.Freshness;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.ServiceSnapshot;
import io.quorate.registry.ServiceView;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Tells a channel the instances of a service, and each change of them. */
final class RegistryNameResolver extends NameResolver {
  /** The instance behind an address. */
  static final Attributes.Key<Instance> INSTANCE =
      Attributes.Key.create("io.quorate.registry.instance");

  /**
   * The policies of a channel that says nothing else: of many instances a stable subset, of these
   * none that fails more than others, and of the rest the less loaded one of two.
   */
  private static List<Map<String, ?>> balancing(@Nullable String zone) {
    Map<String, ?> outliers =
        Map.of(
            "interval",
            "2s",
            "baseEjectionTime",
            "10s",
            "maxEjectionPercent",
            50.0,
            "failurePercentageEjection",
            Map.of("minimumHosts", 3.0, "requestVolume", 20.0),
            "childPolicy",
            policy(
                LeastLoadedLoadBalancerProvider.NAME,
                zone == null ? Map.of() : Map.of(LeastLoadedLoadBalancerProvider.ZONE, zone)));
    Map<String, ?> subset =
        Map.of(
            "subsetSize", 50.0, "childPolicy", policy("outlier_detection_experimental", outliers));
    return policy("random_subsetting_experimental", subset);
  }

  /**
   * Marks the status that says that there are no servers: connections to earlier ones are closed.
   * Any other failure to resolve a name leaves them open.
   */
  static final class NoServersException extends Exception {
    private static final long serialVersionUID = 1;

    NoServersException() {
      super("no servers", null, false, false);
    }
  }

  private static List<Map<String, ?>> policy(String name, Map<String, ?> config) {
    return List.of(Map.of(name, config));
  }

  private final Target target;
  private final SynchronizationContext context;
  private final ConfigOrError serviceConfig;

  /** May wait for DNS. */
  private final Executor lookups;

  /** Opened with the channel, not with its first call: etcd may be away by then. */
  private final ServiceView view;

  /** The last address of each name. */
  private final Map<String, InetAddress> resolved = new ConcurrentHashMap<>();

  private final AtomicLong turns = new AtomicLong();

  /** The turn that was told last; on the channel's thread. */
  private long lastTurn;

  private volatile @Nullable Listener2 told;

  RegistryNameResolver(Target target, Registry registry, Args args) {
    this.target = target;
    view = registry.view(target.service());
    context = args.getSynchronizationContext();
    Executor offload = args.getOffloadExecutor();
    lookups = offload == null ? Thread::startVirtualThread : offload;
    Map<String, Object> config = new HashMap<>();
    Map<String, ?> own = args.getArg(RegistryNameResolverProvider.SERVICE_CONFIG);
    if (own != null) {
      config.putAll(own);
    }
    if (!config.containsKey("loadBalancingPolicy")) {
      config.putIfAbsent("loadBalancingConfig", balancing(registry.config().zone()));
    }
    serviceConfig = args.getServiceConfigParser().parseServiceConfig(config);
  }

  @Override
  public String getServiceAuthority() {
    return target.service();
  }

  @Override
  public void start(Listener2 listener) {
    told = listener;
    var unused = view.onChange(snapshot -> tell(listener));
  }

  /** A server could not be reached: its name may have another address now. */
  @Override
  public void refresh() {
    Listener2 listener = told;
    if (listener != null && !(view.current().freshness() instanceof Freshness.Unknown)) {
      lookups.execute(() -> tell(listener));
    }
  }

  /** On a thread that may wait for DNS. */
  private void tell(Listener2 listener) {
    long turn = turns.incrementAndGet();
    ServiceSnapshot snapshot = view.current();
    List<EquivalentAddressGroup> addresses = new ArrayList<>();
    List<String> unresolved = new ArrayList<>();
    for (Instance each : snapshot.serving()) {
      Integer port = each.ports().get(Instance.GRPC);
      if (port != null && target.accepts(each)) {
        InetAddress host = resolve(each.host());
        if (host == null) {
          unresolved.add(each.host());
        } else {
          addresses.add(
              new EquivalentAddressGroup(
                  new InetSocketAddress(host, port),
                  Attributes.newBuilder().set(INSTANCE, each).build()));
        }
      }
    }
    resolved.keySet().retainAll(snapshot.instances().stream().map(Instance::host).toList());
    StatusOr<List<EquivalentAddressGroup>> result =
        addresses.isEmpty()
            ? StatusOr.fromStatus(nothing(snapshot, unresolved))
            : StatusOr.fromValue(addresses);
    context.execute(
        () -> {
          if (turn > lastTurn) { // DNS may have answered a later question sooner.
            lastTurn = turn;
            var unused =
                listener.onResult2(
                    ResolutionResult.newBuilder()
                        .setAddressesOrError(result)
                        .setServiceConfig(serviceConfig)
                        .build());
          }
        });
  }

  /** While DNS does not answer, a name has the address that it had. */
  private @Nullable InetAddress resolve(String host) {
    try {
      InetAddress found = InetAddress.getByName(host);
      resolved.put(host, found);
      return found;
    } catch (UnknownHostException unknown) {
      return resolved.get(host);
    }
  }

  private Status nothing(ServiceSnapshot snapshot, List<String> unresolved) {
    return unresolved.isEmpty()
        ? Status.UNAVAILABLE
            .withDescription(
                "%s: no instance takes calls (%d are registered)"
                    .formatted(target, snapshot.instances().size()))
            .withCause(new NoServersException())
        : Status.UNAVAILABLE.withDescription(
            "%s: no address for %s (expected: names that DNS knows)".formatted(target, unresolved));
  }

  @Override
  public void shutdown() {
    view.close();
  }
}
