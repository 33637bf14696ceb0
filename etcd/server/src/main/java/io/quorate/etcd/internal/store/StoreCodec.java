package io.quorate.etcd.internal.store;

import io.quorate.etcd.internal.store.KeyTree.Node;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a store: the latest and the compacted revision, then the keys that were last written
 * before the compacted revision, then all later changes in order. Equal stores give equal bytes,
 * whether or not memory was reclaimed meanwhile.
 *
 * <pre>
 *   revision 8 | compacted 8 | count 4 | keys… | count 4 | changes…
 *   key or change: created 8 | modified 8 | number 8 | lease 8 | length 4 | key | length 4 | value
 * </pre>
 *
 * <p>The length of the value is -1 for a deletion.
 */
public final class StoreCodec {
  private static final int DELETED = -1;

  private StoreCodec() {}

  /** Serializes a store, which must be pinned with {@link KeySpace#keep}. */
  public static void write(Store store, DataOutputStream out) throws IOException {
    write(store, store.revision(), out);
  }

  /**
   * Returns a checksum of the history up to a revision. It is equal on all nodes that have the same
   * compacted revision.
   *
   * @param store a store pinned with {@link KeySpace#keep}
   */
  public static int hash(Store store, long upTo) {
    CheckedOutputStream hashed =
        new CheckedOutputStream(OutputStream.nullOutputStream(), new CRC32C());
    try {
      DataOutputStream out = new DataOutputStream(new BufferedOutputStream(hashed));
      write(store, upTo, out);
      out.flush();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return (int) hashed.getChecksum().getValue();
  }

  private static void write(Store store, long upTo, DataOutputStream out) throws IOException {
    out.writeLong(upTo);
    out.writeLong(store.compacted());
    int[] count = {0};
    visitOld(store, version -> count[0]++);
    out.writeInt(count[0]);
    visitOld(store, version -> write(version, out));
    int from = store.changes.indexOf(store.compacted());
    int to = store.changes.indexOf(upTo + 1);
    out.writeInt(to - from);
    for (int i = from; i < to; i++) {
      write(store.changes.get(i), out);
    }
  }

  private interface Visitor {
    void visit(Version version) throws IOException;
  }

  private static void visitOld(Store store, Visitor visitor) throws IOException {
    IOException[] failure = {null};
    store.visit(
        KeyRange.ALL,
        store.compacted(),
        version -> {
          try {
            if (version.modified() < store.compacted()) {
              visitor.visit(version);
            }
            return true;
          } catch (IOException e) {
            failure[0] = e;
            return false;
          }
        });
    if (failure[0] != null) {
      throw failure[0];
    }
  }

  private static void write(Version version, DataOutputStream out) throws IOException {
    out.writeLong(version.created());
    out.writeLong(version.modified());
    out.writeLong(version.number());
    out.writeLong(version.lease());
    out.writeInt(version.key().length);
    out.write(version.key());
    if (version.isLive()) {
      out.writeInt(version.value().length);
      out.write(version.value());
    } else {
      out.writeInt(DELETED);
    }
  }

  /** Deserializes a store that {@link #write} has written. */
  public static Store read(DataInputStream in) throws IOException {
    long revision = in.readLong();
    long compacted = in.readLong();
    Node keys = null;
    ChangeLog log = ChangeLog.EMPTY;
    long bytes = 0;
    for (int left = in.readInt(); left > 0; left--) {
      Version version = readVersion(in, keys);
      keys = KeyTree.put(keys, version);
      bytes += version.bytes();
    }
    for (int left = in.readInt(); left > 0; left--) {
      Version version = readVersion(in, keys);
      keys = KeyTree.put(keys, version);
      log = log.append(version);
      bytes += version.bytes();
    }
    return new Store(keys, log, revision, compacted, bytes);
  }

  private static Version readVersion(DataInputStream in, @Nullable Node keys) throws IOException {
    long created = in.readLong();
    long modified = in.readLong();
    long number = in.readLong();
    long lease = in.readLong();
    byte[] key = bytes(in, in.readInt());
    int length = in.readInt();
    Version before = KeyTree.get(keys, key);
    return new Version(
        before == null ? key : before.key(),
        length == DELETED ? null : bytes(in, length),
        created,
        modified,
        number,
        lease,
        before);
  }

  private static byte[] bytes(DataInputStream in, int length) throws IOException {
    if (length < 0) {
      throw new IOException("length: %d (expected: >= 0)".formatted(length));
    }
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new IOException(
          "the stored data is truncated: %d bytes are missing".formatted(length - bytes.length));
    }
    return bytes;
  }
}
