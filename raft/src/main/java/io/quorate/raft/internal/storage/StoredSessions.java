package io.quorate.raft.internal.storage;

import io.quorate.raft.core.Restored;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The session limit under which a node applies a group's log. The limit decides which commands take
 * effect, so a replay under another one would rewrite the group's history. It is kept in a
 * {@linkplain SmallFile small file} in the snapshot directory:
 *
 * <pre>
 *   sessions   sessionsMax 4, or 0 without sessions
 * </pre>
 */
final class StoredSessions {
  static final String FILE = "sessions";

  private StoredSessions() {}

  /** See {@link StoredReplica#requireSessions}. */
  static void require(SmallFile file, Restored log, int sessionsMax) {
    try {
      Optional<Integer> stored = file.read().map(ByteBuffer::getInt);
      if (stored.equals(Optional.of(sessionsMax))) {
        return;
      }
      boolean hasHistory = log.log().lastIndex() > 0 || log.inDoubt();
      if (stored.isPresent() && hasHistory) {
        throw mismatch(file, stored.get(), sessionsMax);
      }
      file.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, sessionsMax));
    } catch (IOException e) {
      throw new SnapshotStorageException(file.disk().describe(), "access the session limit", e);
    }
  }

  private static IllegalStateException mismatch(SmallFile file, int stored, int given) {
    String remedy =
        stored == 0 || given == 0
            ? "To add or remove sessions, copy the data into a new group. A state machine that"
                + " wraps a SessionMachine must forward sessionsMax()"
            : "To change the limit, back up the group, restore it on all nodes with 'quorate raft"
                + " restore', and start them with the new limit";
    return new IllegalStateException(
        ("%s/%s: this node has run the group with %s, so it cannot replay the log with %s. Start"
                + " it as before. %s. If this node has no data that you need, delete its directory")
            .formatted(file.disk().describe(), FILE, describe(stored), describe(given), remedy));
  }

  private static String describe(int sessionsMax) {
    return sessionsMax == 0 ? "no sessions" : "sessionsMax " + sessionsMax;
  }
}
