package io.quorate.raft.operator;

import static java.util.Objects.requireNonNullElse;

import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.PayloadException;
import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.raft.internal.grpc.OperatorPort;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer addresses that this node has learned at runtime, persisted in {@code addresses.json}. An
 * address set by an operator overrides the configured one, until the configuration changes. An
 * address from another node's configuration is used only if none is configured locally.
 * Thread-safe.
 *
 * <p>A node neither uses nor distributes an override while its configured address for that peer
 * differs from the one that it had when it first saw the override. A later {@code add} overrides it
 * again. The higher version wins, so of two addresses set on different sides of a partition, either
 * may win.
 */
final class AddressBook {
  private static final Logger LOG = LoggerFactory.getLogger(OperatorService.class);
  private static final String FILE = "addresses.json";
  private static final String NEW_FILE = FILE + ".new";
  private static final Codec<Contents> JSON = Codec.json(Contents.class);

  /**
   * The address of a node.
   *
   * @param version 0 for a configured address; increases with each address that an operator sets
   */
  record Entry(String node, String address, long version) {
    Entry {
      NodeIds.requireNode(Long.parseUnsignedLong(node));
      PeerAddress.parse(address);
    }

    long id() {
      return Long.parseUnsignedLong(node);
    }

    /**
     * Returns the entry with the higher version. Concurrent updates are ordered by address, so that
     * all nodes converge on the same one.
     */
    Entry newer(Entry other) {
      return other.version > version
              || (other.version == version && version > 0 && other.address.compareTo(address) > 0)
          ? other
          : this;
    }
  }

  /**
   * The file.
   *
   * @param configured for each node with an override, the address that was configured when this
   *     node first saw it, or an empty string; earlier releases omit it
   * @param writer the node that wrote the file, which a restore may copy to others
   */
  record Contents(
      List<Entry> addresses, @Nullable Map<String, String> configured, @Nullable String writer) {}

  private final InstantSource clock;
  private final Disk disk;
  private final OperatorPort port;
  private final long self;
  private final PeerAddress advertised;
  private final Object lock = new Object();
  private volatile Map<Long, Entry> learnt = Map.of();
  private volatile Map<String, String> baselines = Map.of();
  private volatile Map<Long, PeerAddress> configured = Map.of();
  private Contents stored = new Contents(List.of(), Map.of(), null);

  AddressBook(
      Path directory, OperatorPort port, long self, PeerAddress advertised, InstantSource clock) {
    this.clock = clock;
    this.disk = new FileSystemDisk(directory);
    this.port = port;
    this.self = self;
    this.advertised = advertised;
    Path file = directory.resolve(FILE);
    try {
      if (Files.exists(file)) {
        stored = JSON.decode(Files.readAllBytes(file));
        learnt = with(stored.addresses);
        baselines = new HashMap<>(requireNonNullElse(stored.configured, Map.of()));
        if (!NodeReport.text(self).equals(stored.writer)) {
          // Only the entries of the writer's address table can be compared with this node's.
          baselines.keySet().removeAll(Arrays.asList(stored.writer, NodeReport.text(self)));
          baselines.values().removeIf(String::isEmpty);
        }
      }
    } catch (IOException | PayloadException e) {
      LOG.warn(
          "raft.addresses.failed file={} cause={}; the other nodes send them again",
          file,
          e.toString());
    }
    port.overlay(this::overlayOn);
    if (!configured.isEmpty()) { // Otherwise the application may still be about to set its peers.
      merge(List.of());
    }
  }

  private Map<Long, Entry> with(Collection<Entry> more) {
    Map<Long, Entry> all = new TreeMap<>(learnt);
    more.forEach(entry -> all.merge(entry.id(), entry, Entry::newer));
    return all;
  }

  /**
   * Merges entries into the address book. They take effect even if they cannot be persisted; the
   * next merge retries the write.
   */
  void merge(Collection<Entry> more) {
    synchronized (lock) {
      try {
        Map<Long, Entry> next = with(more);
        Map<String, String> seen = new TreeMap<>(baselines);
        Entry own = learnt.get(self);
        for (Entry reached : more) {
          // This node has moved, and a peer names the address at which it has just reached it.
          if (reached.id() == self && own != null && isOutdated(own)) {
            boolean supersedes = reached.version < own.version;
            next.put(
                self, supersedes ? new Entry(own.node, reached.address, own.version + 1) : reached);
            seen.remove(own.node);
          }
        }
        for (Entry entry : next.values()) {
          if ((entry.version > 0 || entry.id() == self)
              && !(entry.equals(learnt.get(entry.id())) && seen.containsKey(entry.node))) {
            seen.put(entry.node, configuredAddress(entry.id()));
          }
        }
        Contents contents = new Contents(List.copyOf(next.values()), seen, NodeReport.text(self));
        if (!contents.equals(stored)) {
          learnt = next;
          baselines = seen;
          port.overlay(this::overlayOn);
          write(contents);
          stored = contents;
        }
      } catch (IOException e) {
        LOG.warn("raft.addresses.failed disk={} cause={}", disk.describe(), e.toString());
      }
    }
  }

  private void write(Contents contents) throws IOException {
    if (disk.list().contains(NEW_FILE)) {
      disk.delete(NEW_FILE);
    }
    try (DiskFile file = disk.create(NEW_FILE)) {
      file.write(ByteBuffer.wrap(JSON.encode(contents)), 0);
      file.force();
    }
    disk.rename(NEW_FILE, FILE);
    disk.syncDirectory();
  }

  private Map<Long, PeerAddress> overlayOn(Map<Long, PeerAddress> table) {
    configured = table;
    Map<Long, PeerAddress> all = new TreeMap<>(table);
    learnt.forEach((id, entry) -> {
      if (entry.version > 0 ? !isOutdated(entry) : !all.containsKey(id)) {
        all.put(id, PeerAddress.parse(entry.address));
      }
    });
    return all;
  }

  private String configuredAddress(long node) {
    return Objects.toString(node == self ? advertised : configured.get(node), "");
  }

  /** Returns whether a third address has been configured since this node first saw an override. */
  private boolean isOutdated(Entry entry) {
    String now = configuredAddress(entry.id());
    return !now.isEmpty()
        && !now.equals(entry.address)
        && !now.equals(baselines.getOrDefault(entry.node, now));
  }

  /** Sets a node's address on behalf of an operator, overriding all known versions. */
  void put(long node, PeerAddress address) {
    long latest = learnt.values().stream().mapToLong(Entry::version).max().orElse(0);
    // A new node never hears of outdated overrides, so the time puts this one above them.
    long version = Math.max(latest + 1, clock.millis());
    merge(List.of(new Entry(NodeReport.text(node), address.toString(), version)));
  }

  /**
   * Returns the effective addresses. For this node, an address learned from its peers takes
   * precedence over the advertised one.
   */
  Map<Long, PeerAddress> all() {
    Map<Long, PeerAddress> all = new TreeMap<>(port.peers());
    Entry own = learnt.get(self);
    all.put(self, own == null || isOutdated(own) ? advertised : PeerAddress.parse(own.address));
    return all;
  }

  /** Returns the effective addresses with their versions, for sending to other nodes. */
  List<Entry> entries() {
    Map<Long, Entry> entries = new TreeMap<>();
    all()
        .forEach((id, address) ->
            entries.put(id, new Entry(NodeReport.text(id), address.toString(), 0)));
    learnt.values().stream()
        .filter(entry -> !isOutdated(entry))
        .forEach(entry -> entries.merge(entry.id(), entry, Entry::newer));
    return List.copyOf(entries.values());
  }
}
