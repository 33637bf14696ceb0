package io.quorate.raftsim.internal.soak.link;

import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The network between the nodes of a soak, with fault injection. Nodes can be added and removed;
 * there is a link from each node to each other one, which is open at first.
 *
 * <p>{@link #add}, {@link #remove} and {@link #set} are called by one thread at a time; the other
 * methods are thread-safe.
 */
public interface Links extends AutoCloseable {

  /**
   * Adds a node to the network.
   *
   * @param node above 0; never used before
   */
  void add(long node) throws IOException;

  /** Removes a node from the network permanently. */
  void remove(long node) throws IOException;

  /** The command prefix that runs a process in a node's network. */
  List<String> at(long node);

  /** The address on which a node must listen; port 0 for any free port. */
  PeerAddress bind(long node);

  /** Sets the port on which a node listens. */
  void listens(long node, int port);

  /** The addresses at which a node reaches the others. */
  Map<Long, PeerAddress> peers(long node);

  /** Sets the state of links. */
  void set(Collection<Link> links, LinkState state) throws IOException;

  /** Opens all links. */
  void open() throws IOException;

  /** Whether links can be {@link LinkState.Late}. */
  boolean canBeLate();

  /** The name of this implementation. */
  String describe();

  /** Removes everything that was created. Idempotent. */
  @Override
  void close();
}
