package io.quorate.raft;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Command;
import io.quorate.harness.Ports;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.ILoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;
import org.slf4j.helpers.SubstituteLogger;

/** The lines that an operator sees at INFO. */
@Tag("integration")
@Timeout(300)
class RaftLogLinesTest {
  /** Records the log of the child process. */
  public static final class Recorder extends NOP_FallbackServiceProvider {
    static final Queue<SubstituteLoggingEvent> EVENTS = new ConcurrentLinkedQueue<>();

    @Override
    public ILoggerFactory getLoggerFactory() {
      return name ->
          name.startsWith("io.quorate")
              ? new SubstituteLogger(name, EVENTS, false)
              : NOPLogger.NOP_LOGGER;
    }
  }

  /** Two groups without addresses, a failover, and a restart with another initial membership. */
  static final class Service {
    public static void main(String[] arguments) {
      Path directory = Path.of(arguments[0]);
      var withoutPeers =
          GrpcTransportConfig.builder("shop", 7, new PeerAddress("127.0.0.1", Ports.reserve()))
              .build();
      try (RaftServer server =
              RaftServer.open(
                  ServerConfig.of(7, directory.resolve("alone")),
                  Group.STORAGE,
                  new GrpcTransport(withoutPeers));
          Group group = Group.steady(directory)) {
        for (int id : List.of(5, 6)) {
          server.join(
              ReplicaConfig.of(CoreConfig.defaults(7), id), Membership.of(7, 8), new Counter());
        }
        group.put("tea");
        group.settled(1);
        Group.get(group.node(1).transferLeadership(2));
        await().until(() -> group.node(1).role().leader() == 2);
        System.out.println("now term=" + group.node(1).role().term());
        await()
            .until(() ->
                Recorder.EVENTS.stream()
                    .anyMatch(event -> event.getMessage().contains("no-address")));
        group.stop(3);
        group.start(3, Membership.of(1, 2, 3, 4));
      }
      Recorder.EVENTS.stream()
          .filter(event -> event.getLevel().toInt() >= Level.INFO.toInt())
          .map(event ->
              MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()))
          .forEach(System.out::println);
    }
  }

  @Test
  void the_log_names_leaders_members_and_each_node_without_an_address(@TempDir Path directory)
      throws IOException {
    String log =
        Command.java(Service.class, "-Dslf4j.provider=" + Recorder.class.getName())
            .with(directory)
            .runSuccessfully();

    String term = log.replaceFirst("(?s).*now (term=\\d+).*", "$1");
    assertThat(log)
        .containsSubsequence(
            "raft.leader.lost node=1 group=0 " + term + " previous=1",
            "raft.leader.changed node=1 group=0 " + term + " leader=2")
        .containsOnlyOnce("raft.peer.no-address node=7 peer=8")
        .doesNotContain("raft.role.changed");
    assertThat(log.lines().filter(line -> line.contains("raft.group.joined node=3")))
        .hasSize(2)
        .allMatch(line -> line.endsWith(Membership.of(1, 2, 3).toString()));
  }
}
