package io.quorate.raft.internal.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.raft.storage.OtherNodeException;
import io.quorate.raft.storage.StoreFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the node that owns a data directory. The first server that opens the directory writes
 * the identity to a text file next to the log:
 *
 * <pre>
 *   quorate-raft-identity 1
 *   cluster=NAME          empty if the transport has no cluster name
 *   node=ID
 *   directory=RANDOM      16 hexadecimal digits
 * </pre>
 *
 * @param cluster the name of the cluster; empty if it has none
 * @param node the id of the node
 * @param directory a random number that distinguishes this directory from all others
 */
public record NodeIdentity(String cluster, long node, long directory) {
  private static final String FILE = "identity";
  private static final String NEW_FILE = "identity.new";
  private static final int BYTES_MAX = 4 << 10;
  private static final int VERSION = 1;
  private static final Pattern TEXT =
      Pattern.compile(
          "quorate-raft-identity (\\d+)\\n"
              + "cluster=([^\\n"
              + "]*)\\n"
              + "node=(\\d+)\\n"
              + "directory=(\\p{XDigit}{16})\\n");

  public NodeIdentity {
    requireNonNull(cluster, "cluster");
  }

  /**
   * Reads the identity from a disk without modifying it.
   *
   * @return {@code null} if the disk has no identity, because it is new or was written by an older
   *     release
   * @throws StoreFormatException if the identity cannot be parsed
   */
  public static @Nullable NodeIdentity read(Disk disk) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES_MAX);
    try (DiskFile file = disk.openForReading(FILE)) {
      file.read(bytes, 0);
    } catch (NoSuchFileException none) {
      return null;
    }
    String text = UTF_8.decode(bytes.flip()).toString();
    Matcher found = TEXT.matcher(text);
    if (!found.matches() || !found.group(1).equals("" + VERSION)) {
      throw new StoreFormatException(
          disk.describe(),
          FILE,
          text.lines().findFirst().orElse("empty"),
          "quorate-raft-identity " + VERSION);
    }
    return new NodeIdentity(
        found.group(2),
        Long.parseUnsignedLong(found.group(3)),
        HexFormat.fromHexDigitsToLong(found.group(4)));
  }

  /**
   * Verifies, without modifying it, that a disk belongs to the given node. A disk without an
   * identity matches any node, and one without a cluster name matches any cluster.
   *
   * @param cluster the name of the cluster; empty if it has none
   * @throws OtherNodeException if the disk belongs to another node
   */
  public static void check(Disk disk, String cluster, long node) throws IOException {
    NodeIdentity found = read(disk);
    if (found != null && !found.belongsTo(cluster, node)) {
      throw new OtherNodeException(
          disk.describe(), found, new NodeIdentity(cluster, node, found.directory).name());
    }
  }

  private boolean belongsTo(String expectedCluster, long expectedNode) {
    boolean sameCluster =
        cluster.isEmpty() || expectedCluster.isEmpty() || cluster.equals(expectedCluster);
    return sameCluster && node == expectedNode;
  }

  /**
   * Durably writes a node's identity to a disk, unless it is already there. The caller must own the
   * disk.
   *
   * @param random the directory number to use if the disk has no identity yet
   * @throws OtherNodeException if the disk belongs to another node
   */
  public static NodeIdentity claim(Disk disk, String cluster, long node, long random)
      throws IOException {
    check(disk, cluster, node);
    NodeIdentity found = read(disk);
    if (found != null && (found.cluster.equals(cluster) || cluster.isEmpty())) {
      return found;
    }
    NodeIdentity next = new NodeIdentity(cluster, node, found == null ? random : found.directory);
    if (disk.list().contains(NEW_FILE)) {
      disk.delete(NEW_FILE);
    }
    try (DiskFile file = disk.create(NEW_FILE)) {
      file.write(ByteBuffer.wrap(next.text().getBytes(UTF_8)), 0);
      file.force();
    }
    disk.rename(NEW_FILE, FILE);
    disk.syncDirectory();
    return next;
  }

  private String text() {
    return String.join(
            "\n",
            List.of(
                "quorate-raft-identity " + VERSION,
                "cluster=" + cluster,
                "node=" + Long.toUnsignedString(node),
                "directory=" + HexFormat.of().toHexDigits(directory)))
        + "\n";
  }

  private String name() {
    return "node "
        + Long.toUnsignedString(node)
        + (cluster.isEmpty() ? "" : " of cluster '" + cluster + "'");
  }

  /** Returns text in the form {@code node 1 of cluster 'shop', directory 9f86d081884c7d65}. */
  @Override
  public String toString() {
    return name() + ", directory " + HexFormat.of().toHexDigits(directory);
  }
}
