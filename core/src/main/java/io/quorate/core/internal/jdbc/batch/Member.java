package io.quorate.core.internal.jdbc.batch;

import io.quorate.core.tx.Epoch;
import java.util.UUID;

/**
 * Identifies a member of a group of replicas in the tables.
 *
 * @param group the number of the epoch with which the group acquired the log
 * @param number the key of the member's row, which is also stored in the {@code held} column of the
 *     transactions that it owns
 * @param identity the unique value in the {@code owner} column of its row. It distinguishes two
 *     members that were given the same number because the log had lost commits
 */
public record Member(long group, long number, String identity) {
  /**
   * The prefix of a group's owner name. It contains a space, so it cannot collide with the name of
   * a single coordinator.
   */
  public static final String GROUP_PREFIX = "replica group ";

  /** Returns the owner's name, shortened if necessary, followed by a space and a random value. */
  public static String newIdentity(String owner) {
    String random = " " + Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
    return owner.substring(0, Math.min(owner.length(), Epoch.OWNER_LENGTH_MAX - random.length()))
        + random;
  }

  /** Returns the owner's name in an identity. Earlier releases store only that name. */
  public static String ownerOf(String identity) {
    return identity.split(" ", 2)[0];
  }

  /** Returns the owner in the shard's epoch row while this member's group holds the log. */
  public String groupName() {
    return GROUP_PREFIX + group;
  }

  /**
   * Returns the value of the {@code held} column that marks a transaction as released cleanly, with
   * no records lost. The value is specific to the group: a later group must not trust the mark,
   * because a single coordinator may have held the log in between and lost records.
   */
  public long released() {
    return -group;
  }
}
