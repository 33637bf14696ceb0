package io.quorate.raftsim.internal.soak.netns;

import io.quorate.core.internal.Require;
import io.quorate.raft.transport.grpc.PeerAddress;
import io.quorate.raftsim.internal.soak.link.Link;
import io.quorate.raftsim.internal.soak.link.LinkState;
import io.quorate.raftsim.internal.soak.link.Links;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A network of Linux network namespaces: each node has a namespace of its own, which is connected
 * to a bridge in another one. The bridge drops the packets of cut links. As in a real partition
 * there is no error: connections stay half open, and TCP retransmits until it times out.
 *
 * <pre>
 *   NAME-1: eth0 198.18.0.2 ──┐
 *   NAME-2: eth0 198.18.0.3 ──┼── bridge in NAME-hub: drops (from, to) of the set "cut"
 *   NAME-3: eth0 198.18.0.4 ──┘
 * </pre>
 *
 * <p>The namespaces are not connected to any other network, and the machine's own namespace gets no
 * interface, address or rule. Needs root, {@code ip} of iproute2 and {@code nft} of nftables.
 *
 * <p>Thread-safe.
 */
public final class NamespaceLinks implements Links {
  private static final Path LOCK_DIRECTORY = Path.of("/run");
  private static final int PORT = 7400;

  /**
   * The most nodes with an address in 198.18.0.0/16, which is reserved for network tests (RFC
   * 2544).
   */
  private static final int NODES_MAX = 60_000;

  private static final int HOSTS = 250;

  private static final String TABLE =
      """
      table bridge soak {
        set cut { type ipv4_addr . ipv4_addr; }
        chain forward {
          type filter hook forward priority 0; policy accept;
          ip saddr . ip daddr @cut drop
        }
      }
      """;

  private final RunLock runLock;
  private final String hub;
  private final Object lock = new Object();

  /** Guarded by the lock. */
  private final Set<Long> nodes = new TreeSet<>();

  /** Guarded by the lock. */
  private final Set<Link> cut = new HashSet<>();

  /** Guarded by the lock. */
  private boolean closed;

  private NamespaceLinks(RunLock runLock) {
    this.runLock = runLock;
    hub = runLock.name() + "-hub";
  }

  /**
   * Cleans up after earlier runs that were killed, and creates a bridge without nodes.
   *
   * @throws IOException if namespaces cannot be created on this machine; nothing is left behind
   */
  public static NamespaceLinks make() throws IOException {
    RunLock.sweep(LOCK_DIRECTORY, NamespaceLinks::deleteAll);
    NamespaceLinks links = new NamespaceLinks(RunLock.make(LOCK_DIRECTORY));
    boolean made = false;
    try {
      links.makeHub();
      made = true;
      return links;
    } finally {
      if (!made) {
        links.close();
      }
    }
  }

  private void makeHub() throws IOException {
    Tool.run("ip", "netns", "add", hub);
    Tool.run("ip", "-n", hub, "link", "add", "bridge", "type", "bridge");
    Tool.run("ip", "-n", hub, "link", "set", "bridge", "up");
    nft(TABLE);
  }

  private void nft(String rules) throws IOException {
    Tool.run(List.of("ip", "netns", "exec", hub, "nft", "-f", "-"), rules);
  }

  private String namespace(long node) {
    return runLock.name() + "-" + node;
  }

  private static String address(long node) {
    return String.format(Locale.ROOT, "198.18.%d.%d", node / HOSTS, node % HOSTS + 1);
  }

  @Override
  public void add(long node) throws IOException {
    Require.within("node", node, 1, NODES_MAX);
    String netns = namespace(node);
    String veth = "node" + node;
    synchronized (lock) {
      if (closed) {
        throw new IOException("the network %s is closed".formatted(hub));
      }
      Tool.run("ip", "netns", "add", netns);
      Tool.run("ip", "-n", netns, "link", "set", "lo", "up");
      Tool.run(
          List.of("ip", "-n", hub, "-batch", "-"),
          """
          link add %1$s type veth peer name eth0 netns %2$s
          link set %1$s master bridge
          link set %1$s up
          """
              .formatted(veth, netns));
      Tool.run("ip", "-n", netns, "address", "add", address(node) + "/16", "dev", "eth0");
      Tool.run("ip", "-n", netns, "link", "set", "eth0", "up");
      nodes.add(node);
    }
  }

  @Override
  public void remove(long node) throws IOException {
    synchronized (lock) {
      if (nodes.remove(node)) {
        cut.removeIf(link -> link.from() == node || link.to() == node);
        Tool.run("ip", "netns", "delete", namespace(node));
      }
    }
  }

  @Override
  public List<String> at(long node) {
    return List.of("ip", "netns", "exec", namespace(node));
  }

  @Override
  public PeerAddress bind(long node) {
    return new PeerAddress(address(node), PORT);
  }

  /** Does nothing, because every node listens on the same fixed port. */
  @Override
  public void listens(long node, int port) {}

  @Override
  public Map<Long, PeerAddress> peers(long node) {
    Map<Long, PeerAddress> peers = new TreeMap<>();
    synchronized (lock) {
      nodes.forEach(other -> peers.put(other, bind(other)));
    }
    peers.remove(node);
    return peers;
  }

  /**
   * Sets the state of these links.
   *
   * @param state open, cut or stalled; the latter two are the same here
   */
  @Override
  public void set(Collection<Link> links, LinkState state) throws IOException {
    synchronized (lock) {
      switch (state) {
        case LinkState.Open open -> cut.removeAll(new ArrayList<>(links));
        case LinkState.Cut all -> cut.addAll(links);
        case LinkState.Stalled all -> cut.addAll(links);
        case LinkState.Late late ->
            throw new IllegalArgumentException("state: %s (expected: open or cut)".formatted(late));
      }
      applyDropRules();
    }
  }

  @Override
  public void open() throws IOException {
    synchronized (lock) {
      cut.clear();
      applyDropRules();
    }
  }

  /** Updates the set of cut links, atomically. The caller holds the lock. */
  private void applyDropRules() throws IOException {
    String pairs =
        cut.stream()
            .map(link -> address(link.from()) + " . " + address(link.to()))
            .collect(Collectors.joining(", "));
    String rules = "flush set bridge soak cut\n";
    nft(pairs.isEmpty() ? rules : rules + "add element bridge soak cut { " + pairs + " }\n");
  }

  @Override
  public boolean canBeLate() {
    return false;
  }

  @Override
  public String describe() {
    return "namespaces";
  }

  /** Deletes the namespaces. If that fails, a later run deletes them. */
  @Override
  public void close() {
    synchronized (lock) {
      try {
        if (!closed) {
          closed = true;
          deleteAll(runLock.name());
          runLock.close();
        }
      } catch (IOException e) {
        // The lock file stays, so that a later run cleans up.
      }
    }
  }

  /** Removes the namespaces of a run, with their interfaces, bridge and rules. */
  private static void deleteAll(String run) throws IOException {
    for (String line : Tool.run("ip", "netns", "list").lines().toList()) {
      String namespace = line.split(" ", 2)[0];
      if (namespace.startsWith(run + "-")) {
        Tool.run("ip", "netns", "delete", namespace);
      }
    }
  }
}
