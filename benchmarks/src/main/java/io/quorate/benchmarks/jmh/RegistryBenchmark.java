package io.quorate.benchmarks.jmh;

import static java.util.Objects.requireNonNull;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.benchmarks.greeting.GreeterGrpc;
import io.quorate.registry.grpc.LeastLoadedLoadBalancerProvider;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The cost of the registry's load balancer for one call: picking a server, and recording the call's
 * start and end. The connections are stubs that are always ready, so nothing is sent.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@State(Scope.Benchmark)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class RegistryBenchmark {
  /** The number of servers that the load balancer chooses from. */
  @Param({"3", "200"})
  public int servers = 3;

  private final Call call = new Call();
  private final Channel channel = new Channel();
  private final ClientStreamTracer.StreamInfo stream =
      ClientStreamTracer.StreamInfo.newBuilder().build();

  @Setup
  public void connect() {
    List<EquivalentAddressGroup> addresses =
        IntStream.rangeClosed(1, servers)
            .mapToObj(i ->
                new EquivalentAddressGroup(InetSocketAddress.createUnresolved("server-" + i, 1)))
            .toList();
    Status status =
        new LeastLoadedLoadBalancerProvider()
            .newLoadBalancer(channel)
            .acceptResolvedAddresses(
                LoadBalancer.ResolvedAddresses.newBuilder().setAddresses(addresses).build());
    if (!status.isOk()) {
      throw status.asRuntimeException();
    }
  }

  @Benchmark
  public PickResult pick() {
    PickResult picked = requireNonNull(channel.picker).pickSubchannel(call);
    ClientStreamTracer tracer =
        requireNonNull(picked.getStreamTracerFactory())
            .newClientStreamTracer(stream, call.getHeaders());
    tracer.streamCreated(Attributes.EMPTY, call.getHeaders());
    tracer.inboundHeaders();
    tracer.streamClosed(Status.OK);
    return picked;
  }

  private static final class Channel extends LoadBalancer.Helper {
    private LoadBalancer.@Nullable SubchannelPicker picker;

    @Override
    public LoadBalancer.Subchannel createSubchannel(LoadBalancer.CreateSubchannelArgs arguments) {
      return new Connection();
    }

    @Override
    public void updateBalancingState(ConnectivityState state, LoadBalancer.SubchannelPicker next) {
      picker = next;
    }

    @Override
    public ManagedChannel createOobChannel(EquivalentAddressGroup group, String authority) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String getAuthority() {
      return "benchmark";
    }
  }

  private static final class Connection extends LoadBalancer.Subchannel {
    @Override
    public void start(LoadBalancer.SubchannelStateListener listener) {
      listener.onSubchannelState(ConnectivityStateInfo.forNonError(ConnectivityState.READY));
    }

    @Override
    public void requestConnection() {}

    @Override
    public void shutdown() {}

    @Override
    public Attributes getAttributes() {
      return Attributes.EMPTY;
    }
  }

  private static final class Call extends LoadBalancer.PickSubchannelArgs {
    private final Metadata headers = new Metadata();

    @Override
    public CallOptions getCallOptions() {
      return CallOptions.DEFAULT;
    }

    @Override
    public Metadata getHeaders() {
      return headers;
    }

    @Override
    public MethodDescriptor<?, ?> getMethodDescriptor() {
      return GreeterGrpc.getGreetMethod();
    }
  }
}
