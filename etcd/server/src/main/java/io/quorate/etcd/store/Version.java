package io.quorate.etcd.store;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * A key as of one revision, and through {@link #older} its earlier ones. The arrays must not be
 * changed.
 */
public final class Version {
  /** What a version takes in memory beside key and value: objects, tree node, reference. */
  static final int OVERHEAD_BYTES = 140;

  /** In place of the older versions of one that was dropped. */
  private static final Version DROPPED = new Version(new byte[0], null, 0, 0, 0, 0, null);

  private final byte[] key;
  private final byte @Nullable [] value;
  private final long created;
  private final long modified;
  private final long number;
  private final long lease;

  /** Cut off by {@link Compaction}; used only by readers that know it is not compacted. */
  private @Nullable Version older;

  /**
   * A version.
   *
   * @param value null if the key was deleted
   * @param number how often the key was written since it was created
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

  /** The next version, with a value. */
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

  /** The next version, which says that the key was deleted. */
  Version deleted(long revision) {
    return new Version(key, null, 0, revision, 0, 0, this);
  }

  /** The key. */
  public byte[] key() {
    return key;
  }

  /** The value; the key must exist in this version. */
  public byte[] value() {
    return requireNonNull(value, "value");
  }

  /** Whether the key exists in this version. */
  public boolean isLive() {
    return value != null;
  }

  /** The revision in which the key was created; 0 if it was deleted. */
  public long created() {
    return created;
  }

  /** The revision of this version. */
  public long modified() {
    return modified;
  }

  /** 1 for the first version since the key was created; 0 if it was deleted. */
  public long number() {
    return number;
  }

  /** The lease; 0 without one. */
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
  void beginHistory() {
    older = null;
  }

  int bytes() {
    return OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
  }
}
