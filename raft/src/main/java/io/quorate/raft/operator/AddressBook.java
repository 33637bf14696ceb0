package io.quorate.raft.operator;

import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.PayloadException;
import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.transport.grpc.OperatorPort;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer addresses that this node has learned at runtime, persisted in {@code addresses.json}. An
 * address set by an operator overrides the configured one. An address from another node's
 * configuration is used only if none is configured locally. Thread-safe.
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

  record Contents(List<Entry> addresses) {}

  private final Disk disk;
  private final OperatorPort port;
  private final long self;
  private final PeerAddress advertised;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Map<Long, Entry> learnt = Map.of();
  private Map<Long, Entry> stored = Map.of();

  AddressBook(Path directory, OperatorPort port, long self, PeerAddress advertised) {
    this.disk = new FileSystemDisk(directory);
    this.port = port;
    this.self = self;
    this.advertised = advertised;
    Path file = directory.resolve(FILE);
    try {
      if (Files.exists(file)) {
        stored = with(JSON.decode(Files.readAllBytes(file)).addresses);
        merge(stored.values());
      }
    } catch (IOException | PayloadException e) {
      LOG.warn(
          "raft.addresses.failed file={} cause={}; the other nodes send them again",
          file,
          e.toString());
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
    lock.lock();
    try {
      Map<Long, Entry> next = with(more);
      if (!next.equals(learnt)) {
        learnt = next;
        port.overlay(this::overlayOn);
      }
      if (!next.equals(stored)) {
        write(next);
        stored = next;
      }
    } catch (IOException e) {
      LOG.warn("raft.addresses.failed disk={} cause={}", disk.describe(), e.toString());
    } finally {
      lock.unlock();
    }
  }

  private void write(Map<Long, Entry> all) throws IOException {
    if (disk.list().contains(NEW_FILE)) {
      disk.delete(NEW_FILE);
    }
    try (DiskFile file = disk.create(NEW_FILE)) {
      file.write(ByteBuffer.wrap(JSON.encode(new Contents(List.copyOf(all.values())))), 0);
      file.force();
    }
    disk.rename(NEW_FILE, FILE);
    disk.syncDirectory();
  }

  private Map<Long, PeerAddress> overlayOn(Map<Long, PeerAddress> configured) {
    Map<Long, PeerAddress> all = new TreeMap<>(configured);
    learnt.forEach(
        (id, entry) -> {
          if (entry.version > 0 || !all.containsKey(id)) {
            all.put(id, PeerAddress.parse(entry.address));
          }
        });
    return all;
  }

  /** Sets a node's address on behalf of an operator, overriding all known versions. */
  void put(long node, PeerAddress address) {
    long latest = learnt.values().stream().mapToLong(Entry::version).max().orElse(0);
    merge(List.of(new Entry(NodeReport.text(node), address.toString(), latest + 1)));
  }

  /**
   * Returns the effective addresses. For this node, an address learned from its peers takes
   * precedence over the advertised one.
   */
  Map<Long, PeerAddress> all() {
    Map<Long, PeerAddress> all = overlayOn(port.peers());
    all.putIfAbsent(self, advertised);
    return all;
  }

  /** Returns the effective addresses with their versions, for sending to other nodes. */
  List<Entry> entries() {
    Map<Long, Entry> entries = new TreeMap<>();
    all()
        .forEach(
            (id, address) ->
                entries.put(id, new Entry(NodeReport.text(id), address.toString(), 0)));
    learnt.forEach((id, entry) -> entries.merge(id, entry, Entry::newer));
    return List.copyOf(entries.values());
  }
}
