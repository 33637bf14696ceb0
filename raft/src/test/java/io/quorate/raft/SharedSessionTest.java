package io.quorate.raft;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.time.Timers;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.session.SessionClient;
import io.quorate.raft.session.SessionMachine;
import io.quorate.raft.transport.local.LocalNetwork;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class SharedSessionTest {
  private static final int THREADS = 200;
  private static final int CALLS = 5_000;

  @TempDir Path directory;
  private final LocalNetwork network = new LocalNetwork();
  private final Map<Long, RaftServer> servers = new ConcurrentHashMap<>();

  private void start(long id) {
    RaftServer server =
        RaftServer.open(
            ServerConfig.of(id, directory.resolve("node-" + id)),
            Group.STORAGE,
            network.transport(id));
    servers.put(id, server);
    server.join(
        ReplicaConfig.of(CoreConfig.defaults(id), 0),
        Membership.of(1, 2, 3),
        new SessionMachine(new Counter(), 10));
  }

  @AfterEach
  void stop() {
    servers.values().forEach(RaftServer::close);
  }

  private static long add(SessionClient session, long number) {
    return ByteBuffer.wrap(Group.get(session.submit(Counter.bytes(number)))).getLong();
  }

  @Test
  @Tag("integration")
  void each_call_of_200_threads_is_applied_once_through_a_restart_of_the_leader() throws Exception {
    LongStream.rangeClosed(1, 3).forEach(this::start);
    long leader = await().until(() -> servers.get(1L).node(0).role().leader(), id -> id != 0);
    try (Timers timers = Timers.system("session");
        var threads = Executors.newFixedThreadPool(THREADS)) {
      RaftNode follower = servers.get(leader % 3 + 1).node(0);
      SessionClient session =
          Group.get(SessionClient.open(follower, timers, Duration.ofMillis(100)));
      Callable<Long> increment =
          () -> {
            long total = add(session, 1);
            if (total == CALLS / 5) {
              servers.get(leader).close();
              start(leader);
            }
            return total;
          };

      var totals =
          threads.invokeAll(Collections.nCopies(CALLS, increment)).stream()
              .map(Future::resultNow)
              .sorted()
              .toList();

      assertThat(totals).isEqualTo(LongStream.rangeClosed(1, CALLS).boxed().toList());
      assertThat(add(session, 0)).isEqualTo(CALLS);
    }
  }
}
