package io.quorate.raftsim.soak;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.FileTrees;
import io.quorate.raftsim.internal.soak.link.Links;
import io.quorate.raftsim.internal.soak.node.SoakNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The processes of the nodes, and the links between them. Nodes are numbered from 1; the number of
 * a removed node is never reused. Queries are thread-safe; changes are made by one thread.
 *
 * <p>A node is <em>in doubt</em> while its log may be missing entries that it has acknowledged, for
 * example after disk corruption.
 */
final class SoakGroup implements ClientEndpoints, AutoCloseable {
  private final Links links;
  private final Path directory;
  private final Findings findings;
  private final Map<Long, NodeProcess> nodes = new ConcurrentSkipListMap<>();

  /** The nodes that started in doubt and are not known to have a complete log again. */
  private final Collection<Long> possiblyIncomplete = new ConcurrentSkipListSet<>();

  /** The directory of the client sockets; null before the first start. */
  private volatile @Nullable Path socketDirectory;

  private long last;

  /**
   * Creates a group without nodes.
   *
   * @param links without nodes; closed with the group
   */
  SoakGroup(Path directory, Links links, Findings findings) {
    this.links = links;
    this.directory = directory;
    this.findings = findings;
  }

  /** Starts the initial nodes. */
  void begin(int size) throws IOException {
    String voters =
        LongStream.rangeClosed(1, size).mapToObj(Long::toString).collect(Collectors.joining(","));
    // Use a short path, because socket paths are limited to about a hundred characters.
    Path folder = Files.createTempDirectory("quorate-soak-");
    socketDirectory = folder;
    for (int i = 0; i < size; i++) {
      createNode(folder, voters);
    }
    start(nodeIds());
  }

  private long createNode(Path socketDirectory, String voters) throws IOException {
    long node = ++last;
    links.add(node);
    nodes.put(node, new NodeProcess(node, directory, socketDirectory, voters, links, findings));
    return node;
  }

  Links links() {
    return links;
  }

  NodeProcess node(long number) {
    NodeProcess node = nodes.get(number);
    if (node == null) {
      throw new IllegalArgumentException(
          "node: %d (expected: one of %s)".formatted(number, nodes.keySet()));
    }
    return node;
  }

  @Override
  public Collection<Long> nodeIds() {
    return List.copyOf(nodes.keySet());
  }

  @Override
  public @Nullable Path socketPath(long node) {
    NodeProcess process = nodes.get(node);
    return process == null ? null : process.socketPath();
  }

  /** Starts nodes at the same time, and waits until all listen. */
  void start(Collection<Long> which) throws IOException {
    CompletableFuture<?>[] starts =
        which.stream()
            .map(number -> CompletableFuture.runAsync(() -> start(number)))
            .toArray(CompletableFuture[]::new);
    try {
      CompletableFuture.allOf(starts).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof UncheckedIOException io ? io.getCause() : new IOException(e);
    }
  }

  private void start(long number) {
    try {
      NodeProcess.Started started = node(number).start();
      links.listens(number, started.port());
      if (started.inDoubt()) {
        possiblyIncomplete.add(number);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether a node detected possible data loss at its last start, and clears that flag. */
  boolean startedInDoubt(long node) {
    return possiblyIncomplete.remove(node);
  }

  /**
   * Starts a new node with an empty directory, which is not a member of the group yet.
   *
   * @return its number
   */
  long startNonMember() throws IOException {
    long node = createNode(requireNonNull(socketDirectory, "socketDirectory"), SoakNode.NOBODY);
    start(List.of(node));
    nodes.values().forEach(NodeProcess::updatePeers);
    return node;
  }

  /** Stops a node permanently and deletes its data. */
  void decommission(long number) throws IOException {
    NodeProcess node = node(number);
    node.kill();
    nodes.remove(number);
    links.remove(number);
    nodes.values().forEach(NodeProcess::updatePeers);
    FileTrees.delete(node.data());
  }

  /** Kills nodes, and waits until they have ended. */
  void kill(Collection<Long> which) {
    which.forEach(number -> node(number).kill());
  }

  /** Restores all links, and removes the delays of all disks. */
  void heal() throws IOException {
    links.open();
    nodes.values().forEach(node -> node.slow(Duration.ZERO));
  }

  /** Kills all nodes. */
  @Override
  public void close() {
    nodes.values().forEach(NodeProcess::kill);
    links.close();
    Path folder = socketDirectory;
    try {
      if (folder != null) {
        FileTrees.delete(folder);
      }
    } catch (IOException e) {
      // Only unused sockets in a temporary directory are left.
    }
  }
}
