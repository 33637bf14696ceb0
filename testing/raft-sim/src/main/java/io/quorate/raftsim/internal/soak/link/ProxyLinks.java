package io.quorate.raftsim.internal.soak.link;

import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Links that are {@link LinkProxy proxies} between ports of the loopback address. */
public final class ProxyLinks implements Links {
  private static final String LOOPBACK = InetAddress.getLoopbackAddress().getHostAddress();

  private final Map<Link, LinkProxy> links = new ConcurrentHashMap<>();

  /** The port on which each node listens; 0 if it does not listen yet. */
  private final Map<Long, Integer> ports = new ConcurrentHashMap<>();

  /** Creates a network without nodes. */
  public ProxyLinks() {}

  /**
   * {@inheritDoc}
   *
   * @throws IOException if there are not enough free ports
   */
  @Override
  public void add(long node) throws IOException {
    for (Map.Entry<Long, Integer> other : ports.entrySet()) {
      LinkProxy out = new LinkProxy();
      out.target(other.getValue());
      links.put(new Link(node, other.getKey()), out);
      links.put(new Link(other.getKey(), node), new LinkProxy());
    }
    ports.put(node, 0);
  }

  @Override
  public void remove(long node) {
    ports.remove(node);
    links
        .keySet()
        .removeIf(link -> {
          boolean gone = link.from() == node || link.to() == node;
          if (gone) {
            proxy(link).close();
          }
          return gone;
        });
  }

  @Override
  public List<String> at(long node) {
    return List.of();
  }

  @Override
  public PeerAddress bind(long node) {
    return new PeerAddress(LOOPBACK, 0);
  }

  @Override
  public void listens(long node, int port) {
    ports.put(node, port);
    links.forEach((link, proxy) -> {
      if (link.to() == node) {
        proxy.target(port);
      }
    });
  }

  @Override
  public Map<Long, PeerAddress> peers(long node) {
    Map<Long, PeerAddress> peers = new TreeMap<>();
    links.forEach((link, proxy) -> {
      if (link.from() == node) {
        peers.put(link.to(), new PeerAddress(LOOPBACK, proxy.port()));
      }
    });
    return peers;
  }

  private LinkProxy proxy(Link link) {
    LinkProxy proxy = links.get(link);
    if (proxy == null) {
      throw new IllegalArgumentException(
          "link: %s (expected: between two of %s)".formatted(link, ports.keySet()));
    }
    return proxy;
  }

  @Override
  public void set(Collection<Link> which, LinkState state) {
    which.forEach(link -> proxy(link).set(state));
  }

  @Override
  public void open() {
    links.values().forEach(link -> link.set(LinkState.OPEN));
  }

  @Override
  public boolean canBeLate() {
    return true;
  }

  @Override
  public String describe() {
    return "proxies";
  }

  @Override
  public void close() {
    links.values().forEach(LinkProxy::close);
  }
}
