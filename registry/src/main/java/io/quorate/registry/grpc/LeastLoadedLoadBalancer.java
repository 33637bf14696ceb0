package io.quorate.registry.grpc;

import static io.grpc.ConnectivityState.CONNECTING;
import static io.grpc.ConnectivityState.IDLE;
import static io.grpc.ConnectivityState.READY;
import static io.grpc.ConnectivityState.SHUTDOWN;
import static io.grpc.ConnectivityState.TRANSIENT_FAILURE;

import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.Status;
import io.grpc.SynchronizationContext.ScheduledHandle;
import io.quorate.core.time.Ticker;
import io.quorate.registry.Instance;
import io.quorate.registry.grpc.RegistryNameResolver.NoServersException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Maintains a connection to each server, and lets a {@link Picker} choose among the ready ones. */
final class LeastLoadedLoadBalancer extends LoadBalancer {
  private static final int SHUTDOWN_DELAY_SECONDS = 1;

  private final Helper helper;
  private final Ticker ticker;
  private final IntUnaryOperator random;

  /** Keyed by address, so that a change of order or metadata closes no connection. */
  private final Map<List<SocketAddress>, Server> servers = new LinkedHashMap<>();

  /** The removed servers whose subchannels have not been shut down yet. */
  private final Map<Server, ScheduledHandle> leaving = new LinkedHashMap<>();

  private String zone = "";
  private Status lastFailure = Status.UNAVAILABLE.withDescription("no server was reached yet");

  /**
   * Whether the service has no serving instance. The previous subchannels are kept until there are
   * new addresses, because outlier detection cannot accept a new subchannel for an ejected one.
   */
  private boolean isEmpty;

  /**
   * Creates a balancer without servers.
   *
   * @param random returns a random number from 0 to its argument, exclusive
   */
  LeastLoadedLoadBalancer(Helper helper, Ticker ticker, IntUnaryOperator random) {
    this.helper = helper;
    this.ticker = ticker;
    this.random = random;
  }

  private final class Server implements SubchannelStateListener {
    final List<SocketAddress> addresses;
    final Subchannel subchannel;
    final Load load = new Load(ticker);
    final long sinceNanos;
    ConnectivityState state = CONNECTING;
    int weight;
    String zone = "";

    Server(EquivalentAddressGroup group, boolean isNew) {
      addresses = group.getAddresses();
      subchannel =
          helper.createSubchannel(
              CreateSubchannelArgs.newBuilder()
                  .setAddresses(group)
                  .setAttributes(group.getAttributes())
                  .build());
      sinceNanos = isNew ? ticker.nanos() : ticker.nanos() - Picker.WARM_UP_NANOS;
    }

    @Override
    public void onSubchannelState(ConnectivityStateInfo info) {
      ConnectivityState next = info.getState();
      if (next == SHUTDOWN || servers.get(addresses) != this) {
        return; // A removed server may still report why its connection closed.
      }
      if (next == TRANSIENT_FAILURE && !isEmpty) {
        lastFailure = info.getStatus();
        helper.refreshNameResolution();
      }
      if (next == IDLE && !isEmpty) {
        subchannel.requestConnection();
      }
      // An unreachable server stays in TRANSIENT_FAILURE while it reconnects.
      if (state != TRANSIENT_FAILURE || next == READY) {
        state = next;
      }
      update();
    }
  }

  @Override
  public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
    if (resolved.getAddresses().isEmpty()) {
      Status none = Status.UNAVAILABLE.withDescription("the resolver has found no address");
      handleNameResolutionError(none);
      return none;
    }
    if (resolved.getLoadBalancingPolicyConfig() instanceof String wantedZone) {
      zone = wantedZone;
    }
    boolean isRunning = !servers.isEmpty();
    boolean wasEmpty = isEmpty;
    isEmpty = false;
    Map<List<SocketAddress>, EquivalentAddressGroup> wanted = new LinkedHashMap<>();
    resolved.getAddresses().forEach(each -> wanted.put(each.getAddresses(), each));
    List<Server> removed = new ArrayList<>();
    servers
        .entrySet()
        .removeIf(each -> {
          boolean isRemoved = !wanted.containsKey(each.getKey());
          if (isRemoved) {
            removed.add(each.getValue());
          }
          return isRemoved;
        });
    List<Server> added = new ArrayList<>();
    wanted.forEach((addresses, group) -> {
      Server server = servers.get(addresses);
      if (server == null) {
        server = new Server(group, isRunning);
        servers.put(addresses, server);
        added.add(server);
      }
      Instance instance = group.getAttributes().get(RegistryNameResolver.INSTANCE);
      server.weight = instance == null ? 1 : instance.weight();
      server.zone = instance == null ? "" : instance.zone();
    });
    for (Server each : added) {
      each.subchannel.start(each);
    }
    for (Server each : wasEmpty ? servers.values() : added) {
      each.subchannel.requestConnection();
    }
    update();
    removed.forEach(this::shutDownLater);
    return Status.OK;
  }

  /**
   * Gives threads that still use the previous picker time to finish. If one picked a subchannel
   * that was shut down, outlier detection would throw as the stream closes, and the call would
   * never end.
   */
  private void shutDownLater(Server server) {
    Runnable shutDown =
        () -> {
          leaving.remove(server);
          server.subchannel.shutdown();
        };
    leaving.put(
        server,
        helper
            .getSynchronizationContext()
            .schedule(
                shutDown,
                SHUTDOWN_DELAY_SECONDS,
                TimeUnit.SECONDS,
                helper.getScheduledExecutorService()));
  }

  @Override
  public void handleNameResolutionError(Status error) {
    if (servers.isEmpty() || error.getCause() instanceof NoServersException) {
      isEmpty = true;
      lastFailure = error;
      update();
    }
  }

  private void update() {
    List<Picker.Choice> ready = new ArrayList<>();
    List<Picker.Choice> elsewhere = new ArrayList<>();
    boolean isConnecting = false;
    // Servers with the weight 0 must not get calls just because they have connected first.
    boolean isWeightExpected =
        servers.values().stream()
            .anyMatch(each -> each.weight > 0 && each.state != TRANSIENT_FAILURE);
    for (Server each : isEmpty ? List.<Server>of() : servers.values()) {
      if (each.state == READY && (each.weight > 0 || !isWeightExpected)) {
        boolean isNear = zone.isEmpty() || zone.equals(each.zone);
        (isNear ? ready : elsewhere)
            .add(new Picker.Choice(each.subchannel, each.load, each.weight, each.sinceNanos));
      }
      isConnecting |= each.state == CONNECTING || each.state == IDLE;
    }
    if (!ready.isEmpty() || !elsewhere.isEmpty()) {
      helper.updateBalancingState(READY, new Picker(ready, elsewhere, ticker, random));
    } else if (isConnecting) {
      helper.updateBalancingState(CONNECTING, new Fixed(PickResult.withNoResult()));
    } else {
      helper.updateBalancingState(TRANSIENT_FAILURE, new Fixed(PickResult.withError(lastFailure)));
    }
  }

  /** Returns the same result for every call. */
  private static final class Fixed extends SubchannelPicker {
    private final PickResult result;

    Fixed(PickResult result) {
      this.result = result;
    }

    @Override
    public PickResult pickSubchannel(@Nullable PickSubchannelArgs args) {
      return result;
    }
  }

  @Override
  public void shutdown() {
    servers.values().forEach(each -> each.subchannel.shutdown());
    servers.clear();
    leaving.values().forEach(ScheduledHandle::cancel);
    leaving.keySet().forEach(each -> each.subchannel.shutdown());
    leaving.clear();
  }
}
