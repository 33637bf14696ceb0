package io.quorate.raftsim.internal.soak.link;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LinkProxyTest {
  /**
   * How long to wait to confirm that nothing is delivered. A working link would deliver much
   * sooner.
   */
  private static final int SILENT_MILLIS = 200;

  private ServerSocket target;
  private LinkProxy link;

  @BeforeEach
  void open() throws IOException {
    target = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    link = new LinkProxy();
    link.target(target.getLocalPort());
  }

  @AfterEach
  void close() throws IOException {
    link.close();
    target.close();
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), link.port());
  }

  private static boolean isDisconnected(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketException e) {
      return true; // A connection reset also counts as a disconnect.
    }
  }

  private void requireOpen() throws IOException {
    try (Socket client = connect();
        Socket server = target.accept()) {
      client.getOutputStream().write(1);
      assertThat(server.getInputStream().read()).isEqualTo(1);
      server.getOutputStream().write(2);
      assertThat(client.getInputStream().read()).isEqualTo(2);
    }
  }

  @Test
  void an_open_link_forwards_both_ways() throws IOException {
    requireOpen();
  }

  @Test
  void when_one_end_closes_so_does_the_other() throws IOException {
    try (Socket client = connect();
        Socket server = target.accept()) {
      server.close();
      assertThat(isDisconnected(client)).isTrue();
    }
  }

  @Test
  void a_cut_link_closes_existing_and_new_connections() throws IOException {
    try (Socket client = connect();
        Socket server = target.accept()) {
      link.set(LinkState.CUT);
      assertThat(isDisconnected(client)).isTrue();
      assertThat(isDisconnected(server)).isTrue();
    }
    try (Socket again = connect()) {
      assertThat(isDisconnected(again)).isTrue();
    }
  }

  @Test
  void a_healed_link_accepts_connections_again() throws IOException {
    link.set(LinkState.CUT);
    link.set(LinkState.OPEN);
    requireOpen();
  }

  @Test
  void a_stalled_link_holds_data_until_it_is_reopened() throws IOException {
    try (Socket client = connect();
        Socket server = target.accept()) {
      link.set(LinkState.STALLED);
      client.getOutputStream().write(1);
      server.setSoTimeout(SILENT_MILLIS);
      assertThatThrownBy(() -> server.getInputStream().read())
          .isInstanceOf(SocketTimeoutException.class);
      server.setSoTimeout(0);
      link.set(LinkState.OPEN);
      assertThat(server.getInputStream().read()).isEqualTo(1);
    }
  }

  @Test
  void stalled_data_is_lost_when_the_link_is_cut() throws IOException {
    try (Socket client = connect();
        Socket server = target.accept()) {
      link.set(LinkState.STALLED);
      client.getOutputStream().write(1);
      link.set(LinkState.CUT);
      assertThat(isDisconnected(server)).isTrue();
    }
  }

  @Test
  void a_delayed_link_forwards_when_the_delay_elapses_or_is_removed() throws IOException {
    try (Socket client = connect();
        Socket server = target.accept()) {
      link.set(new LinkState.Late(Duration.ofMillis(1)));
      client.getOutputStream().write(1);
      assertThat(server.getInputStream().read()).isEqualTo(1);
      link.set(new LinkState.Late(Duration.ofDays(1)));
      client.getOutputStream().write(2);
      server.setSoTimeout(SILENT_MILLIS);
      assertThatThrownBy(() -> server.getInputStream().read())
          .isInstanceOf(SocketTimeoutException.class);
      server.setSoTimeout(0);
      link.set(LinkState.OPEN);
      assertThat(server.getInputStream().read()).isEqualTo(2);
    }
  }

  @Test
  void a_node_that_restarts_on_another_port_is_reachable() throws IOException {
    link.target(0);
    try (Socket client = connect()) {
      assertThat(isDisconnected(client)).isTrue();
    }
    try (ServerSocket moved = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      link.target(moved.getLocalPort());
      try (Socket client = connect();
          Socket server = moved.accept()) {
        client.getOutputStream().write(1);
        assertThat(server.getInputStream().read()).isEqualTo(1);
      }
    }
  }

  private static Socket connect(Links links, long from, long to) throws IOException {
    PeerAddress address = requireNonNull(links.peers(from).get(to));
    return new Socket(address.host(), address.port());
  }

  @Test
  void a_link_is_directed() throws IOException {
    try (Links links = new ProxyLinks();
        ServerSocket first = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        ServerSocket second = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      links.add(1);
      links.add(2);
      links.listens(1, first.getLocalPort());
      links.listens(2, second.getLocalPort());
      links.set(List.of(new Link(1, 2)), LinkState.CUT);
      try (Socket client = connect(links, 1, 2)) {
        assertThat(isDisconnected(client)).isTrue();
      }
      try (Socket client = connect(links, 2, 1);
          Socket server = first.accept()) {
        client.getOutputStream().write(1);
        assertThat(server.getInputStream().read()).isEqualTo(1);
      }
    }
  }

  @Test
  void an_added_node_can_reach_existing_nodes() throws IOException {
    try (Links links = new ProxyLinks()) {
      links.add(1);
      links.listens(1, target.getLocalPort());
      links.add(2);
      try (Socket client = connect(links, 2, 1);
          Socket server = target.accept()) {
        client.getOutputStream().write(1);
        assertThat(server.getInputStream().read()).isEqualTo(1);
      }
    }
  }

  @Test
  void a_removed_node_is_no_longer_a_peer() throws IOException {
    try (Links links = new ProxyLinks()) {
      for (long node = 1; node <= 3; node++) {
        links.add(node);
      }
      links.remove(2);
      assertThat(links.peers(1)).containsOnlyKeys(3L);
      assertThat(links.peers(2)).isEmpty();
    }
  }
}
