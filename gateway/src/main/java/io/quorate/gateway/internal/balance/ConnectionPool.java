package io.quorate.gateway.internal.balance;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer.CreateSubchannelArgs;
import io.grpc.LoadBalancer.Helper;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.LoadBalancer.SubchannelStateListener;
import io.grpc.util.ForwardingSubchannel;
import io.quorate.gateway.internal.http.LogThrottle;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of one channel to one endpoint. gRPC's load balancer sees only the first.
 * Siblings are opened while all are at the server's limit of concurrent streams, and closed once
 * they are unused. Confined to the channel's synchronization context, except for {@link #pick}.
 *
 * <p>Each event loop has its own channel, and thus up to 64 connections to each server; beyond
 * that, calls queue. Unused ones close within a minute.
 */
final class ConnectionPool extends ForwardingSubchannel {
  static final Attributes.Key<ConnectionPool> KEY =
      Attributes.Key.create("quorate-connection-pool");
  private static final int CONNECTIONS_MAX = 64;
  private static final int UNUSED_SECONDS = 60;
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionPool.class);

  final SocketAddress address;
  private final Helper helper;
  private final Runnable onChange;
  private final List<Link> links = new CopyOnWriteArrayList<>();
  private final Link first;
  private final Attributes attributes;
  private final LogThrottle exhausted = new LogThrottle();
  private List<EquivalentAddressGroup> addresses;
  private boolean isShutDown;

  /** A subchannel, and its connection while it is ready. */
  private final class Link {
    final Subchannel subchannel;
    volatile @Nullable ServiceConnection connection;
    volatile boolean hasFailed;
    boolean isReady;

    Link(CreateSubchannelArgs.Builder args) {
      subchannel = helper.createSubchannel(args.setAddresses(ownAddresses()).build());
      links.add(this);
    }

    List<EquivalentAddressGroup> ownAddresses() {
      return addresses.stream()
          .map(each ->
              new EquivalentAddressGroup(
                  each.getAddresses(),
                  each.getAttributes().toBuilder()
                      .set(ServiceConnection.OWNER, this::connected)
                      .build()))
          .toList();
    }

    private void connected(ServiceConnection opened) {
      helper
          .getSynchronizationContext()
          .execute(() -> {
            connection = isReady ? opened : null;
            onChange.run();
          });
    }

    void update(ConnectivityState state) {
      isReady = state == ConnectivityState.READY;
      hasFailed = !isReady && (hasFailed || state == ConnectivityState.TRANSIENT_FAILURE);
      connection = null;
    }
  }

  /**
   * Creates a pool whose first connection the load balancer opens.
   *
   * @param onChange makes gRPC pick again for the calls that wait
   */
  ConnectionPool(Helper helper, CreateSubchannelArgs args, Runnable onChange) {
    this.helper = helper;
    this.onChange = onChange;
    addresses = args.getAddresses();
    address = addresses.getFirst().getAddresses().getFirst();
    first = new Link(args.toBuilder());
    attributes = first.subchannel.getAttributes().toBuilder().set(KEY, this).build();
  }

  boolean isReady() {
    return first.isReady;
  }

  boolean hasFailed() {
    return first.hasFailed;
  }

  boolean isShutDown() {
    return isShutDown;
  }

  /**
   * Picks the first connection with a free stream. Without one the call waits: for a sibling, or
   * else in the shortest queue.
   */
  PickResult pick(EndpointSelector attempt, ClientStreamTracer.@Nullable Factory tracer) {
    Link best = first;
    ServiceConnection emptiest = null;
    boolean isConnecting = false;
    boolean canGrow = links.size() < CONNECTIONS_MAX;
    for (Link each : links) {
      ServiceConnection connection = each.connection;
      if (connection == null) {
        isConnecting |= !each.hasFailed;
        canGrow = false;
      } else if (connection.freeStreams() > 0) {
        attempt.occupy(connection.streams);
        return PickResult.withSubchannel(each.subchannel, tracer);
      } else if (emptiest == null || connection.freeStreams() > emptiest.freeStreams()) {
        best = each;
        emptiest = connection;
      }
    }
    if (canGrow) {
      helper.getSynchronizationContext().execute(this::grow);
    }
    if (canGrow || isConnecting || emptiest == null) {
      return PickResult.withNoResult();
    }
    long count = exhausted.count();
    if (count > 0) {
      LOG.warn(
          "gateway.connection.full endpoint={} connections={} count={}",
          address,
          links.size(),
          count);
    }
    attempt.occupy(emptiest.streams);
    return PickResult.withSubchannel(best.subchannel, tracer);
  }

  private void grow() {
    if (isShutDown
        || links.size() == CONNECTIONS_MAX
        || links.stream().anyMatch(each -> each.connection == null)) {
      return;
    }
    Link sibling = new Link(CreateSubchannelArgs.newBuilder());
    sibling.subchannel.start(info -> {
      sibling.update(info.getState());
      if (info.getState() == ConnectivityState.IDLE) {
        close(sibling);
      } else if (sibling.hasFailed) {
        onChange.run();
      }
    });
    sibling.subchannel.requestConnection();
    closeOnceUnused(sibling);
  }

  private void closeOnceUnused(Link sibling) {
    helper
        .getSynchronizationContext()
        .schedule(
            () -> {
              ServiceConnection connection = sibling.connection;
              if (isShutDown || connection == null || connection.streams.get() == 0) {
                close(sibling);
              } else {
                closeOnceUnused(sibling);
              }
            },
            UNUSED_SECONDS,
            TimeUnit.SECONDS,
            helper.getScheduledExecutorService());
  }

  private void close(Link sibling) {
    if (!isShutDown && links.remove(sibling)) {
      sibling.subchannel.shutdown();
      onChange.run();
    }
  }

  @Override
  protected Subchannel delegate() {
    return first.subchannel;
  }

  @Override
  public void start(SubchannelStateListener listener) {
    super.start(info -> {
      first.update(info.getState());
      listener.onSubchannelState(info);
      onChange.run();
    });
  }

  @Override
  public List<EquivalentAddressGroup> getAllAddresses() {
    return addresses;
  }

  @Override
  public void updateAddresses(List<EquivalentAddressGroup> next) {
    addresses = next;
    links.forEach(each -> each.subchannel.updateAddresses(each.ownAddresses()));
  }

  @Override
  public Attributes getAttributes() {
    return attributes;
  }

  @Override
  public void shutdown() {
    isShutDown = true;
    links.forEach(each -> each.subchannel.shutdown());
  }
}
