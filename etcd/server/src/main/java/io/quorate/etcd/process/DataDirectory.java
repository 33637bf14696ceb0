package io.quorate.etcd.process;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.etcd.internal.UnsyncedDisk;
import io.quorate.etcd.internal.server.Trash;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.internal.grpc.Lineage;
import io.quorate.raft.storage.OtherNodeException;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.TransportException;
import io.quorate.raft.transport.grpc.GrpcTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A member's data directory during startup. It is either empty, or contains a log and a {@link
 * MemberFile}, or contains only a log because an earlier release wrote it.
 */
final class DataDirectory {
  private final Path path;
  private final Path log;
  private final boolean isEmpty;
  private final int peers;
  private Flags flags;
  private @Nullable MemberFile file;

  /** Reads the directory and checks the flags against it; changes nothing. */
  DataDirectory(Flags given) throws IOException {
    path = path(given);
    log = path.resolve("log");
    isEmpty = !Files.isDirectory(log);
    file = isEmpty ? null : MemberFile.read(path);
    flags = file == null ? given : file.applyTo(given);
    peers = Cluster.of(flags).members().size() - 1;
    if (!isFounder() && isEmpty && peers == 0) {
      throw flags.wrong(
          Flags.CLUSTER_STATE, "new: there is no data, and no other member in --" + Flags.CLUSTER);
    }
  }

  static Path path(Flags flags) {
    return Path.of(
        flags.isSet(Flags.DATA_DIR) ? flags.get(Flags.DATA_DIR) : flags.get(Flags.NAME) + ".etcd");
  }

  /** Returns the flags that are in effect. */
  Flags flags() {
    return flags;
  }

  /**
   * Returns whether this member bootstraps a new cluster, as opposed to joining an existing one.
   */
  boolean isFounder() {
    return switch (flags.get(Flags.CLUSTER_STATE)) {
      case "new" -> true;
      case "existing" -> false;
      default -> throw flags.wrong(Flags.CLUSTER_STATE, "new or existing");
    };
  }

  /** Opens the log and starts the transport. If that fails, it closes the transport. */
  RaftServer open(ServerConfig config, GrpcTransport transport) throws IOException {
    Disk disk = flags.isOn(Flags.NO_FSYNC) ? new UnsyncedDisk(log) : new FileSystemDisk(log);
    RaftServer opened = null;
    try {
      if (isEmpty) {
        file = FirstStart.decide(flags, isFounder(), transport, peers);
        file.write(path);
        flags = flags.with(file.flags());
      }
      Lineage.set(transport, file == null ? "" : file.lineage());
      opened = RaftServer.open(config, RaftStoreConfig.defaults(), disk, transport);
      return opened;
    } catch (TransportException cannotListen) {
      if (isEmpty) {
        Trash.delete(log); // The next attempt may have another peer URL, and so another id.
      }
      throw cannotListen;
    } catch (OtherNodeException other) {
      throw new IOException(
          other.getMessage() + "; start it once with the --initial-* flags of its first start",
          other);
    } finally {
      if (opened == null) {
        transport.close();
      }
    }
  }

  /**
   * Adds the {@link MemberFile} to a directory that an earlier release wrote. Skipped if the
   * cluster has other members but {@code --initial-cluster} is not set, since the file would then
   * omit them.
   */
  void upgrade(RaftNode node) throws IOException {
    if (file == null
        && (flags.isSet(Flags.CLUSTER)
            || node.status().join().membership().members().size() == 1)) {
      MemberFile.of(flags, "").write(path);
    }
  }
}
