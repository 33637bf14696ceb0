package io.quorate.gateway.internal.balance;

import static java.util.Objects.requireNonNull;

import io.grpc.ConnectivityState;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.Status;
import io.grpc.util.ForwardingLoadBalancer;
import io.grpc.util.ForwardingLoadBalancerHelper;
import io.grpc.util.GracefulSwitchLoadBalancer;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A load balancer that wraps one of gRPC's. The child proposes endpoints, the call's {@link
 * EndpointSelector} skips the ejected ones, and the endpoint's {@link ConnectionPool} chooses the
 * connection.
 */
public final class EndpointBalancer extends ForwardingLoadBalancer {
  private static final String NAME = "quorate_gateway";

  private final Helper helper;
  private final GracefulSwitchLoadBalancer child;

  // The following fields are confined to the channel's synchronization context.
  private final List<ConnectionPool> pools = new ArrayList<>();
  private ConnectivityState state = ConnectivityState.CONNECTING;
  private @Nullable SubchannelPicker childPicker;

  private EndpointBalancer(Helper helper) {
    this.helper = helper;
    child = new GracefulSwitchLoadBalancer(new ChildHelper());
  }

  /**
   * Registers the policy with gRPC, and returns its name. Its {@code childPolicy} defaults to round
   * robin.
   */
  public static String register() {
    LoadBalancerRegistry.getDefaultRegistry().register(new Provider());
    return NAME;
  }

  private static final class Provider extends LoadBalancerProvider {
    @Override
    public boolean isAvailable() {
      return true;
    }

    @Override
    public int getPriority() {
      return 5;
    }

    @Override
    public String getPolicyName() {
      return NAME;
    }

    @Override
    public LoadBalancer newLoadBalancer(Helper helper) {
      return new EndpointBalancer(helper);
    }

    @Override
    @SuppressWarnings("unchecked") // Only the gateway writes this configuration.
    public ConfigOrError parseLoadBalancingPolicyConfig(Map<String, ?> config) {
      Object children = config.get("childPolicy");
      return GracefulSwitchLoadBalancer.parseLoadBalancingPolicyConfig(
          children == null
              ? List.of(Map.of("round_robin", Map.of()))
              : (List<Map<String, ?>>) children);
    }
  }

  @Override
  protected LoadBalancer delegate() {
    return child;
  }

  @Override
  public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
    Object config = resolved.getLoadBalancingPolicyConfig();
    Status accepted =
        child.acceptResolvedAddresses(
            config != null
                ? resolved
                : resolved.toBuilder()
                    .setLoadBalancingPolicyConfig(
                        new Provider().parseLoadBalancingPolicyConfig(Map.of()).getConfig())
                    .build());
    publish(); // The child shuts removed endpoints down after it has published its picker.
    return accepted;
  }

  private void publish() {
    pools.removeIf(ConnectionPool::isShutDown);
    if (childPicker != null) {
      helper.updateBalancingState(state, new Picker(childPicker, pools));
    }
  }

  private final class ChildHelper extends ForwardingLoadBalancerHelper {
    @Override
    protected Helper delegate() {
      return helper;
    }

    @Override
    public Subchannel createSubchannel(CreateSubchannelArgs args) {
      pools.add(new ConnectionPool(helper, args, EndpointBalancer.this::publish));
      return pools.getLast();
    }

    @Override
    public void updateBalancingState(ConnectivityState next, SubchannelPicker picker) {
      state = next;
      childPicker = picker;
      publish();
    }
  }

  private static final class Picker extends SubchannelPicker {
    private final SubchannelPicker child;
    private final Map<SocketAddress, ConnectionPool> ready = new LinkedHashMap<>();
    private final EndpointSelector.Endpoints endpoints;

    Picker(SubchannelPicker child, List<ConnectionPool> pools) {
      this.child = child;
      pools.stream().filter(ConnectionPool::isReady).forEach(each -> ready.put(each.address, each));
      endpoints =
          new EndpointSelector.Endpoints(
              List.copyOf(ready.keySet()),
              pools.stream().filter(ConnectionPool::hasFailed).map(each -> each.address).toList());
    }

    @Override
    public PickResult pickSubchannel(PickSubchannelArgs args) {
      EndpointSelector selector = args.getCallOptions().getOption(EndpointSelector.KEY);
      if (selector == null) {
        return child.pickSubchannel(args);
      }
      List<PickResult> picks = new ArrayList<>(1);
      SocketAddress selected =
          selector.select(
              () -> {
                picks.add(child.pickSubchannel(args));
                return addressOf(poolOf(picks.getLast()));
              },
              endpoints);
      if (selected == null) {
        return child.pickSubchannel(args);
      }
      // The child's own result carries its tracer, or its decision to wait or fail.
      for (PickResult each : picks) {
        ConnectionPool pool = poolOf(each);
        if (addressOf(pool).equals(selected)) {
          return pool == null ? each : pool.pick(selector, each.getStreamTracerFactory());
        }
      }
      return requireNonNull(ready.get(selected)).pick(selector, null);
    }

    private static @Nullable ConnectionPool poolOf(PickResult picked) {
      Subchannel subchannel = picked.getSubchannel();
      return subchannel == null ? null : subchannel.getAttributes().get(ConnectionPool.KEY);
    }

    private SocketAddress addressOf(@Nullable ConnectionPool pool) {
      return pool == null ? endpoints.connected().getFirst() : pool.address;
    }
  }
}
