package io.quorate.registry;

import static io.grpc.ConnectivityState.CONNECTING;
import static io.grpc.ConnectivityState.READY;
import static java.util.Objects.requireNonNull;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ChannelLogger;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.registry.grpc.RegistryNameResolverProvider;
import io.quorate.registry.grpc.SimulatedBalancing;
import io.quorate.testkit.sim.SimWorld;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated gRPC channel. It runs the real name resolver and load-balancing policies over fake
 * connections in virtual time.
 */
final class SimChannel extends LoadBalancer.Helper implements AutoCloseable {
  private static final Duration CONNECT = Duration.ofMillis(1);

  private final SimWorld time;
  private final ScheduledExecutorService timers;
  private final SimulatedBalancing balancing;
  private final SynchronizationContext context =
      new SynchronizationContext((thread, failure) -> {
        throw new AssertionError(failure);
      });
  private final NameResolver resolver;
  private final Thread owner = Thread.currentThread();
  private @Nullable LoadBalancer balancer;
  private LoadBalancer.@Nullable SubchannelPicker picker;

  /** How many connections were ever opened. */
  int connects;

  /** The server port of each open connection. */
  final List<Integer> connections = new ArrayList<>();

  /** The number of resolver results, subchannel state changes and picker updates. */
  int events;

  /** How many results came on another thread, where they would race with virtual time. */
  final AtomicInteger foreignResults = new AtomicInteger();

  /** The policy that the resolver has chosen. */
  private record Policy(LoadBalancerProvider provider, @Nullable Object config) {}

  SimChannel(SimWorld time, Registry registry, String target) {
    this.time = time;
    timers = new SimExecutor(time);
    balancing = new SimulatedBalancing(time);
    NameResolver.Args args =
        NameResolver.Args.newBuilder()
            .setDefaultPort(80)
            .setProxyDetector(server -> null)
            .setSynchronizationContext(context)
            .setScheduledExecutorService(timers)
            .setOffloadExecutor(task -> time.after(Duration.ZERO, task))
            .setServiceConfigParser(new Policies())
            .setChannelLogger(getChannelLogger())
            .setArg(RegistryNameResolverProvider.REGISTRY, registry)
            .build();
    resolver =
        requireNonNull(
            new RegistryNameResolverProvider().newNameResolver(URI.create(target), args));
    context.execute(() -> resolver.start(new Results()));
  }

  private final class Policies extends NameResolver.ServiceConfigParser {
    @Override
    public ConfigOrError parseServiceConfig(Map<String, ?> raw) {
      List<?> policies =
          (List<?>) balancing.substituteIn(requireNonNull(raw.get("loadBalancingConfig")));
      Map<?, ?> policy = (Map<?, ?>) policies.getFirst();
      Map.Entry<?, ?> only = policy.entrySet().iterator().next();
      LoadBalancerProvider provider =
          requireNonNull(
              LoadBalancerRegistry.getDefaultRegistry().getProvider((String) only.getKey()));
      @SuppressWarnings("unchecked")
      ConfigOrError parsed =
          provider.parseLoadBalancingPolicyConfig((Map<String, ?>) only.getValue());
      return parsed.getError() == null
          ? ConfigOrError.fromConfig(new Policy(provider, parsed.getConfig()))
          : parsed;
    }
  }

  private final class Results extends NameResolver.Listener2 {
    @Override
    public void onResult(NameResolver.ResolutionResult result) {
      context.execute(() -> onResult2(result));
    }

    @Override
    public Status onResult2(NameResolver.ResolutionResult result) {
      events++;
      if (!Thread.currentThread().equals(owner)) {
        foreignResults.incrementAndGet();
      }
      Policy policy =
          (Policy) requireNonNull(requireNonNull(result.getServiceConfig()).getConfig());
      if (balancer == null) {
        balancer = policy.provider.newLoadBalancer(SimChannel.this);
      }
      if (!result.getAddressesOrError().hasValue()) {
        balancer.handleNameResolutionError(result.getAddressesOrError().getStatus());
        return Status.OK;
      }
      return balancer.acceptResolvedAddresses(
          LoadBalancer.ResolvedAddresses.newBuilder()
              .setAddresses(result.getAddressesOrError().getValue())
              .setLoadBalancingPolicyConfig(policy.config)
              .build());
    }

    @Override
    public void onError(Status error) {
      throw new AssertionError(error);
    }
  }

  private final class Connection extends LoadBalancer.Subchannel {
    private final List<EquivalentAddressGroup> addresses;
    private final Attributes attributes;
    private LoadBalancer.@Nullable SubchannelStateListener listener;
    private boolean isOpen;
    private boolean isShutDown;

    Connection(LoadBalancer.CreateSubchannelArgs args) {
      addresses = args.getAddresses();
      attributes = args.getAttributes();
    }

    @Override
    public void start(LoadBalancer.SubchannelStateListener stateListener) {
      listener = stateListener;
    }

    @Override
    public void requestConnection() {
      if (isOpen || isShutDown) {
        return;
      }
      isOpen = true;
      connects++;
      connections.add(port());
      reportState(CONNECTING);
      time.after(CONNECT, () -> context.execute(() -> reportState(READY)));
    }

    private void reportState(ConnectivityState state) {
      if (!isShutDown && listener != null) {
        events++;
        listener.onSubchannelState(ConnectivityStateInfo.forNonError(state));
      }
    }

    @Override
    public void shutdown() {
      if (isOpen && !isShutDown) {
        connections.remove(Integer.valueOf(port()));
      }
      isShutDown = true;
    }

    @Override
    public List<EquivalentAddressGroup> getAllAddresses() {
      return addresses;
    }

    @Override
    public Attributes getAttributes() {
      return attributes;
    }

    @Override
    public ChannelLogger getChannelLogger() {
      return SimChannel.this.getChannelLogger();
    }

    /** Gives access to this connection through the subchannel wrappers of a policy. */
    @Override
    public Object getInternalSubchannel() {
      return this;
    }

    int port() {
      return ((InetSocketAddress) addresses.getFirst().getAddresses().getFirst()).getPort();
    }
  }

  private static final class AnyCall extends LoadBalancer.PickSubchannelArgs {
    @Override
    public CallOptions getCallOptions() {
      return CallOptions.DEFAULT;
    }

    @Override
    public Metadata getHeaders() {
      return new Metadata();
    }

    @Override
    public MethodDescriptor<?, ?> getMethodDescriptor() {
      return KVGrpc.getRangeMethod();
    }
  }

  /**
   * Starts a call with the given latency. Returns the picked server's port, or 0 if there is none.
   */
  int call(Duration latency, Status result) {
    return call(picker, latency, result);
  }

  /** Returns a call whose thread has read the picker, and was descheduled before it picked. */
  IntSupplier pausedCall() {
    LoadBalancer.SubchannelPicker current = picker;
    return () -> call(current, Duration.ZERO, Status.OK);
  }

  private int call(
      LoadBalancer.@Nullable SubchannelPicker picker, Duration latency, Status result) {
    LoadBalancer.PickResult picked =
        picker == null
            ? LoadBalancer.PickResult.withNoResult()
            : picker.pickSubchannel(new AnyCall());
    if (picked.getSubchannel() == null) {
      return 0;
    }
    ClientStreamTracer.StreamInfo info = ClientStreamTracer.StreamInfo.newBuilder().build();
    ClientStreamTracer.Factory factory = picked.getStreamTracerFactory();
    if (factory != null) {
      ClientStreamTracer tracer = factory.newClientStreamTracer(info, new Metadata());
      time.after(latency, () -> tracer.streamClosed(result));
    }
    return ((Connection) picked.getSubchannel().getInternalSubchannel()).port();
  }

  @Override
  public LoadBalancer.Subchannel createSubchannel(LoadBalancer.CreateSubchannelArgs args) {
    return new Connection(args);
  }

  @Override
  public void updateBalancingState(ConnectivityState state, LoadBalancer.SubchannelPicker next) {
    events++;
    picker = next;
  }

  @Override
  public void refreshNameResolution() {
    context.execute(resolver::refresh);
  }

  @Override
  public ManagedChannel createOobChannel(EquivalentAddressGroup addresses, String authority) {
    throw new UnsupportedOperationException();
  }

  @Override
  public SynchronizationContext getSynchronizationContext() {
    return context;
  }

  @Override
  public ScheduledExecutorService getScheduledExecutorService() {
    return timers;
  }

  @Override
  public String getAuthority() {
    return resolver.getServiceAuthority();
  }

  @Override
  public ChannelLogger getChannelLogger() {
    return new ChannelLogger() {
      @Override
      public void log(ChannelLogLevel level, String message) {}

      @Override
      public void log(ChannelLogLevel level, String format, Object... arguments) {}
    };
  }

  @Override
  public void close() {
    context.execute(() -> {
      resolver.shutdown();
      if (balancer != null) {
        balancer.shutdown();
      }
    });
    balancing.close();
  }
}
