package io.quorate.etcd.internal.store;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * One version of a key, linked to its predecessors through {@link #older}. A deletion is a version
 * without a value, called a tombstone. The arrays must not be modified.
 */
public final class Version {
  /** The estimated memory overhead per version: its objects, tree node and change log entry. */
  static final int OVERHEAD_BYTES = 140;

  /** A sentinel for {@code older} that marks a version as dropped by compaction. */
  private static final Version DROPPED = new Version(new byte[0], null, 0, 0, 0, 0, null);

  private final byte[] key;
  private final byte @Nullable [] value;
  private final long created;
  private final long modified;
  private final long number;
  private final long lease;

  /**
   * The previous version. {@link Compaction} clears it without synchronization, so readers must
   * check that the revision they read is not compacted.
   */
  private @Nullable Version older;

  /**
   * Creates a version.
   *
   * @param value the value, or null for a tombstone
   * @param number the number of writes to the key since its creation
   */
  Version(
      byte[] key,
      byte @Nullable [] value,
      long created,
      long modified,
      long number,
      long lease,
      @Nullable Version older) {
    this.key = key;
    this.value = value;
    this.created = created;
    this.modified = modified;
    this.number = number;
    this.lease = lease;
    this.older = older;
  }

  /** Returns the version that a put creates on top of {@code before}. */
  static Version put(
      byte[] key, byte[] value, long lease, long revision, @Nullable Version before) {
    Version replaced = before != null && before.isLive() ? before : null;
    return new Version(
        key,
        value,
        replaced == null ? revision : replaced.created,
        revision,
        replaced == null ? 1 : replaced.number + 1,
        lease,
        before);
  }

  /** Returns a tombstone that succeeds this version. */
  Version deleted(long revision) {
    return new Version(key, null, 0, revision, 0, 0, this);
  }

  /** Returns the key. */
  public byte[] key() {
    return key;
  }

  /** Returns the value. Must not be called on a tombstone. */
  public byte[] value() {
    return requireNonNull(value, "value");
  }

  /** Returns true unless this version is a tombstone. */
  public boolean isLive() {
    return value != null;
  }

  /** Returns the revision at which the key was created; 0 for a tombstone. */
  public long created() {
    return created;
  }

  /** Returns the revision at which this version was written. */
  public long modified() {
    return modified;
  }

  /**
   * Returns etcd's {@code version}, the number of writes since the key's creation; 0 for a
   * tombstone.
   */
  public long number() {
    return number;
  }

  /** Returns the id of the attached lease, or 0 if there is none. */
  public long lease() {
    return lease;
  }

  /** The version that was valid at a revision, if it is not compacted. */
  @Nullable Version at(long revision) {
    Version found = this;
    while (found != null && found.modified > revision) {
      found = found.older();
    }
    return found;
  }

  /** The version before this one; null if there is none, or it was dropped. */
  @Nullable Version older() {
    Version before = older;
    return before == DROPPED ? null : before;
  }

  boolean isDropped() {
    return older == DROPPED;
  }

  /** Drops this version and all before it; returns their size. */
  long drop() {
    long bytes = 0;
    Version each = this;
    while (each != null && !each.isDropped()) {
      Version next = each.older();
      each.older = DROPPED;
      bytes += each.bytes();
      each = next;
    }
    return bytes;
  }

  /** Drops all versions before this one; returns their size. */
  long dropOlder() {
    Version before = older();
    older = null;
    return before == null ? 0 : before.drop();
  }

  /** Makes this the oldest version of its key. */
  void unlinkOlder() {
    older = null;
  }

  int bytes() {
    return OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
  }
}
