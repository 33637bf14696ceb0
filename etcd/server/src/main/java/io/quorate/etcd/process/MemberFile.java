package io.quorate.etcd.process;

import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.PayloadException;
import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.etcd.api.Member;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code member.json} in a data directory: the flags of the first start, which replace
 * those of later starts, and the lineage. It is written once. Earlier releases ignore it.
 *
 * @param flags the name and all flags that begin with {@code initial}
 * @param lineage identifies the snapshot from which the cluster was restored; empty if it was not
 */
record MemberFile(int version, Map<String, String> flags, String lineage) {
  static final String NAME = "member.json";

  private static final Logger log = LoggerFactory.getLogger(MemberFile.class);
  private static final String NEW_NAME = NAME + ".new";
  private static final int VERSION = 1;
  private static final Codec<MemberFile> JSON = Codec.json(MemberFile.class);
  private static final List<String> INITIAL =
      List.of(Flags.CLUSTER, Flags.CLUSTER_TOKEN, Flags.CLUSTER_STATE, Flags.ADVERTISE_PEER_URLS);

  static MemberFile of(Flags flags, String lineage) {
    Map<String, String> kept = new TreeMap<>(Map.of(Flags.NAME, flags.get(Flags.NAME)));
    INITIAL.forEach(name -> kept.put(name, flags.get(name)));
    return new MemberFile(VERSION, kept, lineage);
  }

  /** Reads the file from a data directory; returns null if it does not exist. */
  static @Nullable MemberFile read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      return null;
    }
    String expected = " (expected: version %d, as this release writes it)".formatted(VERSION);
    try {
      MemberFile found = JSON.decode(Files.readAllBytes(file));
      if (found.version != VERSION) {
        throw new IOException(file + ": version " + found.version + expected);
      }
      return found;
    } catch (PayloadException e) {
      throw new IOException(file + ": " + e.getMessage() + expected, e);
    }
  }

  /** Writes the file atomically and durably, and creates the directory if it is missing. */
  void write(Path directory) throws IOException {
    Disk disk = new FileSystemDisk(directory);
    disk.createDirectory();
    Files.deleteIfExists(directory.resolve(NEW_NAME));
    try (DiskFile file = disk.create(NEW_NAME)) {
      file.write(ByteBuffer.wrap(JSON.encode(this)), 0);
      file.force();
    }
    disk.rename(NEW_NAME, NAME);
    disk.syncDirectory();
  }

  /**
   * Returns the given flags, overridden by the stored ones.
   *
   * @throws IllegalArgumentException if the given flags describe another member of the cluster
   */
  Flags applyTo(Flags given) {
    Flags effective = given.with(flags);
    Cluster cluster = Cluster.of(effective);
    for (Member other : cluster.members()) {
      if (other.getID() != cluster.self() && describes(given, other)) {
        throw given.wrong(
            Flags.DATA_DIR,
            "the directory of member '%s', but it belongs to '%s'"
                .formatted(other.getName(), effective.get(Flags.NAME)));
      }
    }
    for (String name : INITIAL) {
      if (given.isGiven(name) && !given.get(name).equals(effective.get(name))) {
        log.warn(
            "etcd.flag.ignored flag=--{} given={} stored={}; the flag applies only to the first"
                + " start",
            name,
            given.get(name),
            effective.get(name));
      }
    }
    return effective;
  }

  private static boolean describes(Flags given, Member member) {
    return (given.isGiven(Flags.NAME) && given.get(Flags.NAME).equals(member.getName()))
        || (given.isGiven(Flags.ADVERTISE_PEER_URLS)
            && Set.copyOf(Urls.of(given, Flags.ADVERTISE_PEER_URLS).texts())
                .equals(Set.copyOf(member.getPeerURLsList())));
  }
}
