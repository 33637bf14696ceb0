package io.quorate.raft;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.ContainerNetwork;
import io.quorate.harness.Containers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startables;

/**
 * Three nodes in containers. They replicate over a network of their own, so a node that is
 * disconnected from it stays reachable for the test, and its connections die without a reset.
 */
@Tag("containers")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class PartitionContainerTest {
  private static final Duration POLL = Duration.ofMillis(100);

  private final Network clients = Network.newNetwork();
  private final Network peers =
      Network.builder().createNetworkCmdModifier(create -> create.withInternal(true)).build();
  private final List<GenericContainer<?>> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(GenericContainer::stop);
    peers.close();
    clients.close();
  }

  @Test
  void a_disconnected_leader_is_replaced_acknowledges_nothing_and_catches_up() throws IOException {
    for (int id = 1; id <= 3; id++) {
      nodes.add(
          Containers.java(ContainerNode.class, ContainerNode.HTTP_PORT, "" + id)
              .withNetwork(clients));
    }
    Startables.deepStart(nodes).join();
    nodes.forEach(this::connect);
    awaitResponse(nodes.getFirst(), "/add?before", "added");
    GenericContainer<?> leader = leader();
    GenericContainer<?> other = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());

    leader
        .getDockerClient()
        .disconnectFromNetworkCmd()
        .withNetworkId(peers.getId())
        .withContainerId(leader.getContainerId())
        .exec();
    assertThat(get(leader, "/add?isolated")).startsWith("failed");
    awaitResponse(other, "/add?during", "added");
    assertThat(get(leader, "/words")).as("a read that would be stale").startsWith("failed");

    connect(leader);
    awaitResponse(leader, "/add?rejoined", "added");
    for (GenericContainer<?> node : nodes) {
      // The outcome of adding "isolated" is unknown, so it may or may not be present.
      assertThat(awaitResponse(node, "/words", "["))
          .contains("before", "during", "rejoined")
          .isEqualTo(awaitResponse(leader, "/words", "["));
    }
  }

  private void connect(GenericContainer<?> node) {
    node.getDockerClient()
        .connectToNetworkCmd()
        .withNetworkId(peers.getId())
        .withContainerId(node.getContainerId())
        .withContainerNetwork(
            new ContainerNetwork().withAliases("node-" + (nodes.indexOf(node) + 1)))
        .exec();
  }

  private GenericContainer<?> leader() {
    return await("a leader")
        .pollInterval(POLL)
        .until(this::findLeader, Optional::isPresent)
        .orElseThrow();
  }

  private Optional<GenericContainer<?>> findLeader() throws IOException {
    for (GenericContainer<?> node : nodes) {
      if (get(node, "/role").equals("LEADER")) {
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }

  private static String awaitResponse(GenericContainer<?> node, String path, String prefix) {
    return await(path)
        .pollInterval(POLL)
        .until(() -> get(node, path), response -> response.startsWith(prefix));
  }

  private static String get(GenericContainer<?> node, String path) throws IOException {
    try (InputStream in =
        URI.create("http://" + Containers.address(node) + path).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
