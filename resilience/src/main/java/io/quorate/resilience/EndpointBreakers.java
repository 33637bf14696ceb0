package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.util.ForwardingClientStreamTracer;
import io.grpc.util.ForwardingLoadBalancerHelper;
import io.grpc.util.ForwardingSubchannel;
import io.grpc.util.GracefulSwitchLoadBalancer;
import io.quorate.core.time.Ticker;
import io.quorate.resilience.EndpointBreakerProvider.Config;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A load balancer that wraps a child policy, and picks again if the chosen endpoint's circuit
 * breaker is open. It works with any child that varies its picks, and leaves connections open.
 */
final class EndpointBreakers extends LoadBalancer {
  /**
   * The maximum picks per call. With half the endpoints ejected, all 8 miss for one call in 256.
   */
  private static final int PICKS_MAX = 8;

  private static final Attributes.Key<Endpoint> ENDPOINT = Attributes.Key.create("quorate-breaker");

  private final Helper helper;
  private final Ticker ticker;

  /** Shared by all endpoints, so that one that has never responded is compared with the others. */
  private final ResponseTimes responses;

  private final GracefulSwitchLoadBalancer child;

  /** The endpoints by each of their addresses. Confined to gRPC's synchronization context. */
  private Map<SocketAddress, Endpoint> byAddress = Map.of();

  private volatile List<Endpoint> endpoints = List.of();

  EndpointBreakers(Helper helper, Ticker ticker) {
    this.helper = helper;
    this.ticker = ticker;
    responses = new ResponseTimes(ticker.nanos());
    child = new GracefulSwitchLoadBalancer(new ChildHelper());
  }

  /** One server and its circuit breaker. */
  private static final class Endpoint {
    private final String name;

    /**
     * The ejection priority if too many breakers are open. Random, so that clients choose
     * differently.
     */
    private final long rank = ThreadLocalRandom.current().nextLong();

    private PolicyConfig config;
    private volatile long timeoutNanos;
    private volatile Breaker breaker;

    /** The number of this endpoint's subchannels that are reported as READY. */
    private final AtomicInteger connections = new AtomicInteger();

    Endpoint(SocketAddress address, PolicyConfig config) {
      name = address.toString();
      this.config = config;
      breaker = breaker();
    }

    private Breaker breaker() {
      timeoutNanos = config.attemptTimeout().toNanos();
      return Breaker.of(
          name,
          config,
          null,
          ThreadLocalRandom.current().nextLong(),
          new PolicyEvents(name, Runnable::run));
    }

    /** Replaces the breaker with a closed one if the settings have changed. */
    void configure(PolicyConfig next) {
      if (!next.equals(config)) {
        config = next;
        breaker = breaker();
      }
    }

    /** Returns whether this endpoint counts towards the ejection limit ahead of {@code other}. */
    boolean isEjectedBefore(Endpoint other) {
      return connections.get() == 0 || (rank < other.rank && !breaker.isClosed());
    }
  }

  @Override
  public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
    Config next =
        resolved.getLoadBalancingPolicyConfig() instanceof Config given
            ? given
            : EndpointBreakerProvider.defaults();
    Map<SocketAddress, Endpoint> known = new HashMap<>();
    List<Endpoint> all = new ArrayList<>();
    for (EquivalentAddressGroup each : resolved.getAddresses()) {
      SocketAddress first = each.getAddresses().getFirst();
      Endpoint before = byAddress.get(first);
      Endpoint endpoint = before == null ? new Endpoint(first, next.policy()) : before;
      endpoint.configure(next.policy());
      all.add(endpoint);
      each.getAddresses().forEach(address -> known.put(address, endpoint));
    }
    byAddress = known;
    endpoints = List.copyOf(all);
    return child.acceptResolvedAddresses(
        resolved.toBuilder().setLoadBalancingPolicyConfig(next.child()).build());
  }

  @Override
  public void handleNameResolutionError(Status error) {
    child.handleNameResolutionError(error);
  }

  @Override
  public void requestConnection() {
    child.requestConnection();
  }

  @Override
  public void shutdown() {
    child.shutdown();
  }

  /**
   * Returns whether an endpoint may be ejected. At most half of the endpoints may be, including
   * disconnected ones, so that a widespread failure does not overload the remaining few.
   */
  private boolean mayEject(Endpoint picked) {
    List<Endpoint> all = endpoints;
    int others = 0;
    for (Endpoint each : all) {
      others += each != picked && each.isEjectedBefore(picked) ? 1 : 0;
    }
    return (others + 1) * 2 <= all.size();
  }

  private PickResult pick(SubchannelPicker picker, PickSubchannelArgs args) {
    PickResult picked = picker.pickSubchannel(args);
    boolean isTimed = args.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
    for (int i = 1; ; i++) {
      Endpoint endpoint = endpointOf(picked);
      if (endpoint == null) {
        return picked;
      }
      Breaker breaker = endpoint.breaker;
      long entered = breaker.tryEnter(ticker.nanos());
      if (entered != Breaker.REFUSED) {
        return PickResult.withSubchannel(
            requireNonNull(picked.getSubchannel()),
            new OutcomeTracers(
                breaker, entered, isTimed, endpoint.timeoutNanos, picked.getStreamTracerFactory()));
      }
      if (i == PICKS_MAX || !mayEject(endpoint)) {
        return picked; // Fail open: an unhealthy endpoint is better than none.
      }
      picked = picker.pickSubchannel(args);
    }
  }

  /** Wraps the subchannels and pickers that the child policy creates. */
  private final class ChildHelper extends ForwardingLoadBalancerHelper {
    @Override
    protected Helper delegate() {
      return helper;
    }

    @Override
    public Subchannel createSubchannel(CreateSubchannelArgs args) {
      Subchannel connection = helper.createSubchannel(args);
      Endpoint endpoint = byAddress.get(args.getAddresses().getFirst().getAddresses().getFirst());
      return endpoint == null ? connection : new Connection(connection, endpoint);
    }

    @Override
    public void updateBalancingState(ConnectivityState state, SubchannelPicker picker) {
      helper.updateBalancingState(state, new Picker(picker));
    }
  }

  private static @Nullable Endpoint endpointOf(PickResult picked) {
    Subchannel subchannel = picked.getSubchannel();
    return subchannel == null ? null : subchannel.getAttributes().get(ENDPOINT);
  }

  private final class Picker extends SubchannelPicker {
    private final SubchannelPicker childPicker;

    Picker(SubchannelPicker childPicker) {
      this.childPicker = childPicker;
    }

    @Override
    public PickResult pickSubchannel(PickSubchannelArgs args) {
      return pick(childPicker, args);
    }
  }

  /** A subchannel that carries its endpoint as an attribute and tracks its readiness. */
  private static final class Connection extends ForwardingSubchannel {
    private final Subchannel connection;
    private final Endpoint endpoint;
    private final Attributes attributes;
    private boolean isUp;

    Connection(Subchannel connection, Endpoint endpoint) {
      this.connection = connection;
      this.endpoint = endpoint;
      attributes = connection.getAttributes().toBuilder().set(ENDPOINT, endpoint).build();
    }

    @Override
    protected Subchannel delegate() {
      return connection;
    }

    @Override
    public void start(SubchannelStateListener listener) {
      super.start(info -> {
        boolean was = isUp;
        isUp = info.getState() == ConnectivityState.READY;
        if (isUp != was) {
          endpoint.connections.addAndGet(isUp ? 1 : -1);
        }

        listener.onSubchannelState(info);
      });
    }

    @Override
    public Attributes getAttributes() {
      return attributes;
    }
  }

  /** Reports the outcome of a call to a breaker. */
  private final class OutcomeTracers extends ClientStreamTracer.Factory {
    private final Breaker breaker;
    private final long entered;

    /**
     * Whether the call's duration counts as latency; false for streams, which may last for hours.
     */
    private final boolean isTimed;

    private final long timeoutNanos;

    private final ClientStreamTracer.@Nullable Factory others;

    OutcomeTracers(
        Breaker breaker,
        long entered,
        boolean isTimed,
        long timeoutNanos,
        ClientStreamTracer.@Nullable Factory others) {
      this.breaker = breaker;
      this.entered = entered;
      this.isTimed = isTimed;
      this.timeoutNanos = timeoutNanos;
      this.others = others;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      ClientStreamTracer other =
          others == null
              ? new ClientStreamTracer() {}
              : others.newClientStreamTracer(info, headers);
      long begun = ticker.nanos();
      return new ForwardingClientStreamTracer() {
        @Override
        protected ClientStreamTracer delegate() {
          return other;
        }

        @Override
        public void streamClosed(Status status) {
          record(status, begun);
          super.streamClosed(status);
        }
      };
    }

    private void record(Status status, long begun) {
      long now = ticker.nanos();
      Classification found =
          status.isOk() ? Classification.success() : ClassificationRules.ofStatus(status, null);
      if (found.kind() == Classification.Kind.IGNORED
          || (found == Classification.TIMEOUT
              && !responses.timedOut(now, now - begun, timeoutNanos, 1))) {
        breaker.cancel(entered);
        return;
      }
      if (isTimed && !found.isUnavailable()) {
        responses.responded(now, now - begun, timeoutNanos);
      }
      boolean isFailure = found.kind() == Classification.Kind.FAILURE;
      breaker.ended(
          entered, now, isTimed ? now - begun : 0, isFailure ? status.asRuntimeException() : null);
    }
  }
}
