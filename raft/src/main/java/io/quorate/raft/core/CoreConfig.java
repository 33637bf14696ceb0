package io.quorate.raft.core;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.quorum.NodeIds;
import java.time.Duration;

/**
 * Options of a node's consensus core. The times must be the same on all nodes of a group, the rest
 * may differ.
 *
 * <p>Memory of the core: 24 bytes for each batch that is not compacted, and a few hundred for each
 * member. Entries themselves are kept by the store.
 *
 * @param self this node's id; not 0
 * @param electionTimeout how long a follower waits for a heartbeat before it campaigns: each wait
 *     is random, between one and two of these. Also how long a leader stays leader without hearing
 *     from a quorum. Default 1 s, at least three heartbeats. Shorter: faster failover, but more
 *     needless elections
 * @param heartbeatInterval how often a leader sends heartbeats; default 100 ms, more than 0
 * @param messageBytesMax how many bytes of entries one message carries; a single batch may exceed
 *     it. Default 1 MiB, at least 1
 * @param inflightMessagesMax how many messages with entries may be in flight to one follower;
 *     default 256, at least 1
 * @param inflightBytesMax how many bytes of entries may be in flight to one follower; a single
 *     message may exceed it. Default 8 MiB, at least 1
 * @param uncommittedBytesMax how many bytes of entries may be uncommitted; beyond that proposals
 *     are refused. A single proposal may exceed it. Default 64 MiB, at least 1
 * @param commitNoticeDelay how long a new commit index may wait to be sent together with further
 *     entries; default 5 ms; 0: it is sent at once. Longer: fewer messages under low load, but
 *     followers apply later. Reads at followers are not delayed
 * @param leases how the leader confirms reads; default {@link Leases#OFF}
 * @param clockDriftMax how much faster one node's clock may run than another's, as a fraction;
 *     default 0.05, 0 to 1. Only leases rely on it
 * @param priority voters of higher priority lead when they can; default 0. The others wait one
 *     election timeout longer, once, if the last leader was in contact with a voter of higher
 *     priority
 * @param diskStallLimit how long a write may take before a leader transfers leadership; default 2
 *     s, at least one heartbeat. After twice as long it steps down
 * @param retainBytesMax how many bytes of entries are kept after a snapshot covers them, for
 *     followers that are behind; default 256 MiB, 0 or more
 * @param readsMax how many reads may be pending; beyond that reads are refused. Default 16384, at
 *     least 1
 * @param promotionLagBytesMax a learner that joins as a voter is promoted once it is at most this
 *     many bytes behind; default 1 MiB, 0 or more
 */
public record CoreConfig(
    long self,
    Duration electionTimeout,
    Duration heartbeatInterval,
    long messageBytesMax,
    int inflightMessagesMax,
    long inflightBytesMax,
    long uncommittedBytesMax,
    Duration commitNoticeDelay,
    Leases leases,
    double clockDriftMax,
    int priority,
    Duration diskStallLimit,
    long retainBytesMax,
    int readsMax,
    long promotionLagBytesMax) {

  /** Whether a leader answers reads by a lease, without asking a quorum for each. */
  public enum Leases {
    /** A quorum confirms the leadership for each read (ReadIndex). Does not depend on clocks. */
    OFF,
    /**
     * For one election timeout, less the clock drift, after a quorum has answered, reads need no
     * messages. Reads are linearizable only while the nodes' clocks run within {@link
     * CoreConfig#clockDriftMax} of each other and no clock stops while its node runs. Must be the
     * same on all nodes of a group.
     */
    ON
  }

  public CoreConfig {
    NodeIds.requireNode(self);
    requireNonNull(leases, "leases");
    requireAtLeast("heartbeatInterval", heartbeatInterval, Duration.ofNanos(1));
    requireAtLeast("electionTimeout", electionTimeout, heartbeatInterval.multipliedBy(3));
    requireAtLeast("commitNoticeDelay", commitNoticeDelay, Duration.ZERO);
    requireAtLeast("diskStallLimit", diskStallLimit, heartbeatInterval);
    requireAtLeast("messageBytesMax", messageBytesMax, 1);
    requireAtLeast("inflightMessagesMax", inflightMessagesMax, 1);
    requireAtLeast("inflightBytesMax", inflightBytesMax, 1);
    requireAtLeast("uncommittedBytesMax", uncommittedBytesMax, 1);
    requireAtLeast("retainBytesMax", retainBytesMax, 0);
    requireAtLeast("readsMax", readsMax, 1);
    requireAtLeast("promotionLagBytesMax", promotionLagBytesMax, 0);
    if (!(clockDriftMax >= 0 && clockDriftMax <= 1)) {
      throw new IllegalArgumentException("clockDriftMax: " + clockDriftMax + " (expected: 0..1)");
    }
  }

  private static void requireAtLeast(String field, long value, long least) {
    if (value < least) {
      throw new IllegalArgumentException("%s: %d (expected: >= %d)".formatted(field, value, least));
    }
  }

  private static void requireAtLeast(String field, Duration value, Duration least) {
    requireNonNull(value, field);
    if (value.compareTo(least) < 0) {
      throw new IllegalArgumentException("%s: %s (expected: >= %s)".formatted(field, value, least));
    }
  }

  /** The defaults, for one node. */
  public static CoreConfig defaults(long self) {
    return new Builder(self).build();
  }

  /**
   * How many bytes of entries a leader keeps behind a snapshot by which a follower catches up: four
   * times {@link #retainBytesMax}, and at least 1 GiB.
   */
  public long catchUpBytesMax() {
    return Math.max(1L << 30, 4 * Math.min(retainBytesMax, Long.MAX_VALUE / 4));
  }

  /** The same with another {@link #messageBytesMax}. */
  public CoreConfig messageBytesMax(long value) {
    return new CoreConfig(
        self,
        electionTimeout,
        heartbeatInterval,
        value,
        inflightMessagesMax,
        inflightBytesMax,
        uncommittedBytesMax,
        commitNoticeDelay,
        leases,
        clockDriftMax,
        priority,
        diskStallLimit,
        retainBytesMax,
        readsMax,
        promotionLagBytesMax);
  }

  /** A builder that starts from the defaults. */
  public static Builder builder(long self) {
    return new Builder(self);
  }

  /** Builds a configuration. Not thread-safe. */
  public static final class Builder {
    private final long self;
    private Duration electionTimeout = Duration.ofSeconds(1);
    private Duration heartbeatInterval = Duration.ofMillis(100);
    private long messageBytesMax = 1 << 20;
    private int inflightMessagesMax = 256;
    private long inflightBytesMax = 8 << 20;
    private long uncommittedBytesMax = 64 << 20;
    private Duration commitNoticeDelay = Duration.ofMillis(5);
    private Leases leases = Leases.OFF;
    private double clockDriftMax = 0.05;
    private int priority;
    private Duration diskStallLimit = Duration.ofSeconds(2);
    private long retainBytesMax = 256 << 20;
    private int readsMax = 1 << 14;
    private long promotionLagBytesMax = 1 << 20;

    private Builder(long self) {
      this.self = self;
    }

    /** See {@link CoreConfig#electionTimeout}. */
    public Builder electionTimeout(Duration value) {
      electionTimeout = value;
      return this;
    }

    /** See {@link CoreConfig#heartbeatInterval}. */
    public Builder heartbeatInterval(Duration value) {
      heartbeatInterval = value;
      return this;
    }

    /** See {@link CoreConfig#messageBytesMax}. */
    public Builder messageBytesMax(long value) {
      messageBytesMax = value;
      return this;
    }

    /** See {@link CoreConfig#inflightMessagesMax}. */
    public Builder inflightMessagesMax(int value) {
      inflightMessagesMax = value;
      return this;
    }

    /** See {@link CoreConfig#inflightBytesMax}. */
    public Builder inflightBytesMax(long value) {
      inflightBytesMax = value;
      return this;
    }

    /** See {@link CoreConfig#uncommittedBytesMax}. */
    public Builder uncommittedBytesMax(long value) {
      uncommittedBytesMax = value;
      return this;
    }

    /** See {@link CoreConfig#commitNoticeDelay}. */
    public Builder commitNoticeDelay(Duration value) {
      commitNoticeDelay = value;
      return this;
    }

    /** See {@link CoreConfig#leases}. */
    public Builder leases(Leases value) {
      leases = value;
      return this;
    }

    /** See {@link CoreConfig#clockDriftMax}. */
    public Builder clockDriftMax(double value) {
      clockDriftMax = value;
      return this;
    }

    /** See {@link CoreConfig#priority}. */
    public Builder priority(int value) {
      priority = value;
      return this;
    }

    /** See {@link CoreConfig#diskStallLimit}. */
    public Builder diskStallLimit(Duration value) {
      diskStallLimit = value;
      return this;
    }

    /** See {@link CoreConfig#retainBytesMax}. */
    public Builder retainBytesMax(long value) {
      retainBytesMax = value;
      return this;
    }

    /** See {@link CoreConfig#readsMax}. */
    public Builder readsMax(int value) {
      readsMax = value;
      return this;
    }

    /** See {@link CoreConfig#promotionLagBytesMax}. */
    public Builder promotionLagBytesMax(long value) {
      promotionLagBytesMax = value;
      return this;
    }

    /**
     * The configuration.
     *
     * @throws IllegalArgumentException if a value is out of bounds
     */
    public CoreConfig build() {
      return new CoreConfig(
          self,
          electionTimeout,
          heartbeatInterval,
          messageBytesMax,
          inflightMessagesMax,
          inflightBytesMax,
          uncommittedBytesMax,
          commitNoticeDelay,
          leases,
          clockDriftMax,
          priority,
          diskStallLimit,
          retainBytesMax,
          readsMax,
          promotionLagBytesMax);
    }
  }
}
