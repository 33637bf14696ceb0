package io.quorate.raft.core;

/** Named factories for the messages of the {@link StartHandshake}. */
final class StartMessages {
  private StartMessages() {}

  /** A node's first announcement of a start. */
  static StartMessage.Started announcement(long term, long boot) {
    return announcementRemembering(term, boot, 0);
  }

  /** An announcement that echoes the earlier boot number that the receiver has reported. */
  static StartMessage.Started announcementRemembering(long term, long boot, long earlierBoot) {
    return new StartMessage.Started(term, boot, earlierBoot, 0, false, 0);
  }

  /** A report of lost data, in response to the given heartbeat round. */
  static StartMessage.Started dataLossReport(long term, long boot, long nonVoterIndex, long round) {
    return new StartMessage.Started(term, boot, 0, nonVoterIndex, true, round);
  }

  /** A peer's reply that it recorded the boot number at the given log index. */
  static StartMessage.StartKnown recorded(long term, long boot, long index) {
    return new StartMessage.StartKnown(term, boot, index, false);
  }

  /** The leader's reply that it recorded the boot number, and that the node has no vote. */
  static StartMessage.StartKnown recordedAsNonVoter(long term, long boot, long index) {
    return new StartMessage.StartKnown(term, boot, index, true);
  }
}
