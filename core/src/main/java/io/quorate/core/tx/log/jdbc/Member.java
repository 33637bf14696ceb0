package io.quorate.core.tx.log.jdbc;

import io.quorate.core.tx.Epoch;
import java.util.UUID;

/**
 * Identifies a member of a group of replicas in the tables.
 *
 * @param group the number of the epoch with which the group acquired the log
 * @param number the key of the member's row, and the {@code held} of the heads that it owns
 * @param identity the {@code owner} of its row, which tells it from a member that was given the
 *     same number after the log had lost commits
 */
record Member(long group, long number, String identity) {
  /** Contains a space, which the name of a single coordinator cannot. */
  static final String GROUP_PREFIX = "replica group ";

  /** Returns the owner's name, shortened if necessary, followed by a space and a random value. */
  static String newIdentity(String owner) {
    String random = " " + Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
    return owner.substring(0, Math.min(owner.length(), Epoch.OWNER_LENGTH_MAX - random.length()))
        + random;
  }

  /** Returns the owner's name in an identity. Earlier releases store only that name. */
  static String ownerOf(String identity) {
    return identity.split(" ", 2)[0];
  }

  /** Returns the owner in the shard's epoch row while this member's group holds the log. */
  String groupName() {
    return GROUP_PREFIX + group;
  }

  /**
   * Returns the {@code held} of a head that was released with all its records. It names the group,
   * because a single coordinator that held the log in between may have lost records.
   */
  long released() {
    return -group;
  }
}
