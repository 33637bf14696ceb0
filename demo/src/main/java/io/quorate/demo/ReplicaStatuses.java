package io.quorate.demo;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.demo.process.Node;
import io.quorate.demo.wire.OrdersGrpc;
import io.quorate.demo.wire.StandingReply;
import io.quorate.demo.wire.StandingRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Queries the status of each order replica directly, which works even while etcd is down.
 * Thread-safe.
 */
final class ReplicaStatuses implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private record Connected(int port, ManagedChannel channel) {}

  private final Map<String, Connected> replicas = new ConcurrentHashMap<>();
  private final Map<Long, StandingReply> latestByPid = new ConcurrentHashMap<>();

  /** Returns the status of a replica, or empty if it is not running or does not respond. */
  Optional<StandingReply> of(Node replica) {
    if (replica.state() != Node.State.RUNNING) {
      return Optional.empty();
    }
    long pid = replica.pid();
    ManagedChannel channel =
        replicas.compute(replica.name(), (name, known) -> connect(known, replica.port())).channel();
    try {
      StandingReply status =
          OrdersGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .standing(StandingRequest.getDefaultInstance());
      latestByPid.put(pid, status);
      return Optional.of(status);
    } catch (StatusRuntimeException unavailable) {
      return Optional.empty();
    }
  }

  private static Connected connect(@Nullable Connected known, int port) {
    if (known != null) {
      if (known.port() == port) {
        return known;
      }
      known.channel().shutdownNow();
    }
    return new Connected(
        port,
        Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
            .build());
  }

  /**
   * Sums the replicas' counters, including the last ones seen of each process that was killed. The
   * numbers of unfinished and parked transactions are taken from one replica, because all replicas
   * read them from the same log.
   */
  StandingReply sum(List<Node> nodes) {
    StandingReply.Builder sum = StandingReply.newBuilder();
    for (Node node : nodes) {
      of(node).ifPresent(one -> sum.setUnfinished(one.getUnfinished()).setParked(one.getParked()));
    }
    for (StandingReply one : latestByPid.values()) {
      sum.setRecovered(sum.getRecovered() + one.getRecovered())
          .setRetried(sum.getRetried() + one.getRetried())
          .setUnavailable(sum.getUnavailable() + one.getUnavailable());
    }
    return sum.build();
  }

  @Override
  public void close() {
    replicas.values().forEach(replica -> replica.channel().shutdownNow());
  }
}
