package io.quorate.raftsim.soak.link;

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
  /** How long a stalled link is listened to in vain: a lie is quicker. */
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

  private static boolean isEnded(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketException e) {
      return true; // Reset, which is an end too.
    }
  }

  private void requireOpen() throws IOException {
    try (Socket near = connect();
        Socket far = target.accept()) {
      near.getOutputStream().write(1);
      assertThat(far.getInputStream().read()).isEqualTo(1);
      far.getOutputStream().write(2);
      assertThat(near.getInputStream().read()).isEqualTo(2);
    }
  }

  @Test
  void an_open_link_forwards_both_ways() throws IOException {
    requireOpen();
  }

  @Test
  void when_one_end_closes_so_does_the_other() throws IOException {
    try (Socket near = connect();
        Socket far = target.accept()) {
      far.close();
      assertThat(isEnded(near)).isTrue();
    }
  }

  @Test
  void a_cut_link_breaks_connections_and_takes_no_new_ones() throws IOException {
    try (Socket near = connect();
        Socket far = target.accept()) {
      link.set(LinkState.CUT);
      assertThat(isEnded(near)).isTrue();
      assertThat(isEnded(far)).isTrue();
    }
    try (Socket again = connect()) {
      assertThat(isEnded(again)).isTrue();
    }
  }

  @Test
  void a_link_that_is_healed_takes_connections_again() throws IOException {
    link.set(LinkState.CUT);
    link.set(LinkState.OPEN);
    requireOpen();
  }

  @Test
  void a_stalled_link_says_nothing_and_loses_nothing() throws IOException {
    try (Socket near = connect();
        Socket far = target.accept()) {
      link.set(LinkState.STALLED);
      near.getOutputStream().write(1);
      far.setSoTimeout(SILENT_MILLIS);
      assertThatThrownBy(() -> far.getInputStream().read())
          .isInstanceOf(SocketTimeoutException.class);
      far.setSoTimeout(0);
      link.set(LinkState.OPEN);
      assertThat(far.getInputStream().read()).isEqualTo(1);
    }
  }

  @Test
  void what_is_stalled_is_lost_when_the_link_is_cut() throws IOException {
    try (Socket near = connect();
        Socket far = target.accept()) {
      link.set(LinkState.STALLED);
      near.getOutputStream().write(1);
      link.set(LinkState.CUT);
      assertThat(isEnded(far)).isTrue();
    }
  }

  @Test
  void a_late_link_forwards_after_its_time_or_when_it_is_late_no_more() throws IOException {
    try (Socket near = connect();
        Socket far = target.accept()) {
      link.set(new LinkState.Late(Duration.ofMillis(1)));
      near.getOutputStream().write(1);
      assertThat(far.getInputStream().read()).isEqualTo(1);
      link.set(new LinkState.Late(Duration.ofDays(1)));
      near.getOutputStream().write(2);
      far.setSoTimeout(SILENT_MILLIS);
      assertThatThrownBy(() -> far.getInputStream().read())
          .isInstanceOf(SocketTimeoutException.class);
      far.setSoTimeout(0);
      link.set(LinkState.OPEN);
      assertThat(far.getInputStream().read()).isEqualTo(2);
    }
  }

  @Test
  void a_node_that_comes_back_elsewhere_is_found() throws IOException {
    link.target(0);
    try (Socket near = connect()) {
      assertThat(isEnded(near)).isTrue();
    }
    try (ServerSocket moved = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      link.target(moved.getLocalPort());
      try (Socket near = connect();
          Socket far = moved.accept()) {
        near.getOutputStream().write(1);
        assertThat(far.getInputStream().read()).isEqualTo(1);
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
      try (Socket near = connect(links, 1, 2)) {
        assertThat(isEnded(near)).isTrue();
      }
      try (Socket near = connect(links, 2, 1);
          Socket far = first.accept()) {
        near.getOutputStream().write(1);
        assertThat(far.getInputStream().read()).isEqualTo(1);
      }
    }
  }

  @Test
  void a_node_that_is_added_finds_those_that_listen_already() throws IOException {
    try (Links links = new ProxyLinks()) {
      links.add(1);
      links.listens(1, target.getLocalPort());
      links.add(2);
      try (Socket near = connect(links, 2, 1);
          Socket far = target.accept()) {
        near.getOutputStream().write(1);
        assertThat(far.getInputStream().read()).isEqualTo(1);
      }
    }
  }

  @Test
  void a_node_that_is_removed_is_no_peer_any_more() throws IOException {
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
