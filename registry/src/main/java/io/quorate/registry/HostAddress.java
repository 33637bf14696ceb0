package io.quorate.registry;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Finds an address of this machine that others can reach. */
final class HostAddress {
  private HostAddress() {}

  /**
   * Returns the source address of the route to an etcd member. Falls back to the address of an
   * active interface, preferring IPv4.
   */
  static String detect(List<URI> members) {
    return Stream.concat(members.stream().flatMap(HostAddress::sourceAddress), ofInterfaces())
        .filter(each -> !each.isLoopbackAddress() && !each.isAnyLocalAddress())
        .filter(each -> !each.isLinkLocalAddress())
        .map(HostAddress::withoutZone)
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                "this machine has no address that others can reach; give it a"
                    + " non-loopback address, or pass a host to Instance.of()"));
  }

  /** An IPv6 zone such as {@code %eth0} has a meaning only on this machine. */
  static String withoutZone(InetAddress address) {
    return address.getHostAddress().replaceFirst("%.*", "");
  }

  /** Connecting a datagram socket sends nothing; it only asks the system for the route. */
  private static Stream<InetAddress> sourceAddress(URI url) {
    MemberUrl member = MemberUrl.of(url);
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(member.host(), member.port()));
      return Stream.of(socket.getLocalAddress());
    } catch (IOException | RuntimeException notReachable) {
      return Stream.empty();
    }
  }

  private static Stream<InetAddress> ofInterfaces() {
    try {
      return NetworkInterface.networkInterfaces()
          .filter(HostAddress::isUp)
          .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
          .flatMap(NetworkInterface::inetAddresses)
          .sorted(Comparator.comparingInt(each -> each.getAddress().length));
    } catch (IOException none) {
      return Stream.empty();
    }
  }

  private static boolean isUp(NetworkInterface each) {
    try {
      return each.isUp();
    } catch (IOException gone) {
      return false;
    }
  }
}
