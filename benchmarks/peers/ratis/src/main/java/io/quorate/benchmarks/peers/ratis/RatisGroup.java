package io.quorate.benchmarks.peers.ratis;

import io.quorate.benchmarks.kit.Await;
import io.quorate.benchmarks.kit.RaftSubject;
import io.quorate.benchmarks.kit.SubjectContext;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Three Ratis servers in this process. They fsync their segmented logs and communicate over gRPC on
 * loopback. Proposals enter the leader at the same point as decoded client requests.
 *
 * <p>{@code submitClientRequestAsync} hands a request to a cached thread pool and blocks until the
 * group's division (Ratis's term for the part of a server that runs one group) has accepted it,
 * which would throttle the load generator. This class makes the same hand-off without blocking, so
 * each concurrent request is submitted by its own pool thread.
 */
public final class RatisGroup implements RaftSubject {
  private static final String HOST = "127.0.0.1:";

  private final List<Counter> counters = new ArrayList<>();
  private final List<RaftServer> servers = new ArrayList<>();
  private final RaftGroup group;
  private final RaftServer leader;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final ExecutorService submitters = Executors.newCachedThreadPool();
  private final RaftClientAsynchronousProtocol division;

  /**
   * The ids of completed calls. Like Ratis's client, this class sends them with the next request,
   * so that the server can remove them from its retry cache.
   */
  private final BlockingQueue<Long> replied = new LinkedBlockingQueue<>();

  public RatisGroup(SubjectContext context) throws Exception {
    Duration appendWait =
        Duration.ofMillis(Long.parseLong(context.options().getOrDefault("waitMillis", "0")));
    List<Integer> ports = Ports.reserve(NODES);
    List<RaftPeer> peers =
        ports.stream()
            .map(port -> RaftPeer.newBuilder().setId("n" + port).setAddress(HOST + port).build())
            .toList();
    group = RaftGroup.valueOf(RaftGroupId.randomId(), peers);
    for (int i = 0; i < NODES; i++) {
      Path directory = context.directory().resolve("n" + i);
      Counter counter = new Counter();
      counters.add(counter);
      RaftServer server =
          RaftServer.newBuilder()
              .setGroup(group)
              .setServerId(peers.get(i).getId())
              .setProperties(
                  Settings.of(
                      directory,
                      ports.get(i),
                      Duration.ofMillis(ELECTION_TIMEOUT_MILLIS),
                      appendWait))
              .setStateMachine(counter)
              .setOption(RaftStorage.StartupOption.FORMAT)
              .build();
      servers.add(server);
      server.start();
    }
    leader = Await.until("leader", LEADER_MAX, this::findLeader);
    division = (RaftClientAsynchronousProtocol) leader.getDivision(group.getGroupId());
  }

  private Optional<RaftServer> findLeader() throws IOException {
    for (RaftServer server : servers) {
      if (server.getDivision(group.getGroupId()).getInfo().isLeaderReady()) {
        return Optional.of(server);
      }
    }
    return Optional.empty();
  }

  @Override
  public CompletableFuture<?> propose(byte[] payload) {
    List<Long> acknowledged = new ArrayList<>();
    replied.drainTo(acknowledged);
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(leader.getId())
            .setGroupId(group.getGroupId())
            .setCallId(calls.incrementAndGet())
            .setRepliedCallIds(acknowledged)
            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(payload)))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    return CompletableFuture.completedFuture(request)
        .thenComposeAsync(this::submit, submitters)
        .thenApply(this::requireSuccess);
  }

  private CompletableFuture<RaftClientReply> submit(RaftClientRequest request) {
    try {
      return division.submitClientRequestAsync(request);
    } catch (IOException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  private RaftClientReply requireSuccess(RaftClientReply reply) {
    if (!reply.isSuccess()) {
      throw new IllegalStateException("not committed: " + reply, reply.getException());
    }
    replied.add(reply.getCallId());
    return reply;
  }

  @Override
  public List<Long> applied() {
    return counters.stream().map(Counter::applied).toList();
  }

  @Override
  public void close() throws IOException {
    submitters.shutdown();
    for (RaftServer server : servers) {
      server.close();
    }
  }
}
