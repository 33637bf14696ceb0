package io.quorate.raft.log;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.raft.membership.Membership;
import java.nio.ByteBuffer;

/** The content of a batch of entries. */
public sealed interface Payload {

  /** The number of entries; at least 1. */
  int count();

  /** The size in memory, on disk and on the wire, in bytes, without headers. */
  int sizeBytes();

  /**
   * Commands for the state machine, opaque to the consensus core.
   *
   * @param count how many commands; at least 1
   * @param bytes all commands; the contents must not be changed
   */
  record Commands(int count, ByteBuffer bytes) implements Payload {
    public Commands {
      requireNonNull(bytes, "bytes");
      Require.atLeast("count", count, 1);
    }

    @Override
    public int sizeBytes() {
      return bytes.remaining();
    }
  }

  /**
   * The empty entry with which a leader begins its term, so that it can commit the entries of
   * earlier terms. If its log has no {@link Configuration} yet, it appends its members instead.
   */
  record NewTerm() implements Payload {
    @Override
    public int count() {
      return 1;
    }

    @Override
    public int sizeBytes() {
      return 0;
    }
  }

  /**
   * A configuration. It takes effect as soon as it is appended.
   *
   * @param membership the members of the group from this entry on
   */
  record Configuration(Membership membership) implements Payload {
    public Configuration {
      requireNonNull(membership, "membership");
    }

    @Override
    public int count() {
      return 1;
    }

    /** Returns eight bytes for each node in each set, plus one for the flag. */
    @Override
    public int sizeBytes() {
      return 1
          + Long.BYTES
              * (membership.voters().size()
                  + membership.outgoing().size()
                  + membership.learners().size()
                  + membership.learnersNext().size()
                  + membership.promoting().size());
    }
  }
}
