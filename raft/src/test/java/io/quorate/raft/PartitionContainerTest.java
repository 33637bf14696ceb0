package io.quorate.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.ContainerNetwork;
import io.quorate.harness.Containers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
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
    await(nodes.getFirst(), "/add?before", "added");
    GenericContainer<?> leader = leader();
    GenericContainer<?> other = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());

    leader
        .getDockerClient()
        .disconnectFromNetworkCmd()
        .withNetworkId(peers.getId())
        .withContainerId(leader.getContainerId())
        .exec();
    assertThat(get(leader, "/add?isolated")).startsWith("failed");
    await(other, "/add?during", "added");
    assertThat(get(leader, "/words")).as("a read that would be stale").startsWith("failed");

    connect(leader);
    await(leader, "/add?rejoined", "added");
    for (GenericContainer<?> node : nodes) {
      // Whether "isolated" is among them is open: its caller got no outcome.
      assertThat(await(node, "/words", "["))
          .contains("before", "during", "rejoined")
          .isEqualTo(await(leader, "/words", "["));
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

  private GenericContainer<?> leader() throws IOException {
    for (int i = 0; ; i = (i + 1) % nodes.size()) {
      if (get(nodes.get(i), "/role").equals("LEADER")) {
        return nodes.get(i);
      }
    }
  }

  private static String await(GenericContainer<?> node, String path, String prefix)
      throws IOException {
    for (String response = get(node, path); ; response = get(node, path)) {
      if (response.startsWith(prefix)) {
        return response;
      }
      LockSupport.parkNanos(100_000_000);
    }
  }

  private static String get(GenericContainer<?> node, String path) throws IOException {
    try (InputStream in =
        URI.create("http://" + Containers.address(node) + path).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
