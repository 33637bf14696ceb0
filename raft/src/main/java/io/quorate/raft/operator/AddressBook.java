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
 * The addresses that this node has learnt, in the file {@code addresses.json}. One that an operator
 * gave replaces the configured one; one from another node's configuration only fills a gap.
 * Thread-safe.
 */
final class AddressBook {
  private static final Logger LOG = LoggerFactory.getLogger(OperatorService.class);
  private static final String FILE = "addresses.json";
  private static final String NEW_FILE = FILE + ".new";
  private static final Codec<Contents> JSON = Codec.json(Contents.class);

  /**
   * The address of a node.
   *
   * @param version 0 from a configuration; higher with each address that an operator gives
   */
  record Entry(String node, String address, long version) {
    Entry {
      NodeIds.requireNode(Long.parseUnsignedLong(node));
      PeerAddress unused = PeerAddress.parse(address);
    }

    long id() {
      return Long.parseUnsignedLong(node);
    }

    /** Of two that were given at once, all nodes choose the same. */
    Entry or(Entry other) {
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
    more.forEach(entry -> all.merge(entry.id(), entry, Entry::or));
    return all;
  }

  /** Uses what is new among these. They hold even if the disk has no room for them yet. */
  void merge(Collection<Entry> more) {
    lock.lock();
    try {
      Map<Long, Entry> next = with(more);
      if (!next.equals(learnt)) {
        learnt = next;
        port.overlay(this::over);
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

  private Map<Long, PeerAddress> over(Map<Long, PeerAddress> configured) {
    Map<Long, PeerAddress> all = new TreeMap<>(configured);
    learnt.forEach(
        (id, entry) -> {
          if (entry.version > 0 || !all.containsKey(id)) {
            all.put(id, PeerAddress.parse(entry.address));
          }
        });
    return all;
  }

  /** An operator gives a node's address. */
  void put(long node, PeerAddress address) {
    long latest = learnt.values().stream().mapToLong(Entry::version).max().orElse(0);
    merge(List.of(new Entry(NodeReport.text(node), address.toString(), latest + 1)));
  }

  /** All that are in use. This node's own is the one that others use, if they have told it. */
  Map<Long, PeerAddress> all() {
    Map<Long, PeerAddress> all = over(port.peers());
    all.putIfAbsent(self, advertised);
    return all;
  }

  /** The same, to be sent to others. */
  List<Entry> entries() {
    Map<Long, Entry> entries = new TreeMap<>();
    all()
        .forEach(
            (id, address) ->
                entries.put(id, new Entry(NodeReport.text(id), address.toString(), 0)));
    learnt.forEach((id, entry) -> entries.merge(id, entry, Entry::or));
    return List.copyOf(entries.values());
  }
}
