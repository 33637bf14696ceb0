package io.quorate.raft.internal;

import java.util.HexFormat;

/**
 * Encodes a group's identity, the equivalent of a cluster id, as one number: the <em>stamp</em>. A
 * node attaches it to its messages and stores it with its snapshots. The upper 62 bits are the
 * identity, the next bit is {@link #MIXED}, and the lowest is set once the identity is final.
 */
public final class IdentityStamp {
  /** No stamp was stored or sent. */
  public static final long ABSENT = 0;

  /** The node has no identity yet. */
  public static final long NONE = 1;

  /** A flag: the group has had a member without stamps, which may hold entries but no identity. */
  public static final long MIXED = 2;

  private IdentityStamp() {}

  /** Returns whether two nodes are known to have unrelated histories. */
  public static boolean areForeign(long one, long other) {
    return excludes(one, other) || excludes(other, one);
  }

  private static boolean excludes(long stamp, long other) {
    return isFinal(stamp)
        && provisional(stamp) != provisional(other)
        && (isFinal(other) || (isMixed(other) && !isMixed(stamp)));
  }

  /** Returns whether the stamp has the flag {@link #MIXED}. */
  public static boolean isMixed(long stamp) {
    return (stamp & MIXED) != 0;
  }

  /** Returns a provisional identity from random bits. */
  public static long create(long random) {
    return provisional(random | 4);
  }

  /** Returns whether a stamp names an identity. */
  public static boolean isPresent(long stamp) {
    return provisional(stamp) != 0;
  }

  /** Returns whether a stamp names an identity that can no longer change. */
  public static boolean isFinal(long stamp) {
    return isPresent(stamp) && (stamp & 1) != 0;
  }

  /** Returns the same identity, not yet final. */
  public static long provisional(long stamp) {
    return stamp & ~3L;
  }

  /** Returns the same identity as a final one. */
  public static long finalized(long stamp) {
    return provisional(stamp) | 1;
  }

  /** Returns whether both stamps contain an identity and the identities differ. */
  public static boolean conflict(long one, long other) {
    return isPresent(one) && isPresent(other) && provisional(one) != provisional(other);
  }

  /** Returns a final identity as text; empty for any other stamp. */
  public static String text(long stamp) {
    return isFinal(stamp) ? HexFormat.of().toHexDigits(stamp >>> 2) : "";
  }
}
