package io.quorate.raft.core;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.raft.quorum.NodeIds;
import java.time.Duration;

/**
 * The immutable options of a node's consensus core. Timing options must be the same on all nodes of
 * a group; the others may differ.
 *
 * <p>The core uses 24 bytes of memory per uncompacted batch and a few hundred bytes per member. The
 * entries themselves are held by the store.
 *
 * @param self the id of this node; must not be 0
 * @param electionTimeout how long a follower waits for a heartbeat before it starts an election;
 *     each wait is randomized to between one and two times this value. A leader also steps down if
 *     it has not heard from a quorum for this long. Default 1 s, at least three heartbeat
 *     intervals. A shorter timeout gives faster failover but more unnecessary elections
 * @param heartbeatInterval how often a leader sends heartbeats; default 100 ms, more than 0
 * @param messageBytesMax the maximum bytes of entries in one message, which a single batch may
 *     exceed; default 1 MiB, at least 1
 * @param inflightMessagesMax the maximum number of messages with entries in flight to one follower;
 *     default 256, at least 1
 * @param inflightBytesMax the maximum bytes of entries in flight to one follower, which a single
 *     message may exceed; default 8 MiB, at least 1
 * @param uncommittedBytesMax the maximum bytes of uncommitted entries, beyond which proposals are
 *     rejected; a single proposal may exceed it. Default 64 MiB, at least 1
 * @param commitNoticeDelay how long the leader may delay sending a new commit index in order to
 *     piggyback it on further entries; default 5 ms, and 0 sends it immediately. A longer delay
 *     means fewer messages under low load, but followers apply later. Reads on followers are not
 *     delayed
 * @param leases whether the leader uses lease reads; default {@link Leases#OFF}
 * @param clockDriftMax how much faster one node's clock may run than another's, as a fraction;
 *     default 0.05, 0 to 1. Only leases depend on it
 * @param priority the election priority: voters with a higher priority lead when they can; default
 *     0. If the last leader was in contact with a voter of higher priority, the others wait one
 *     additional election timeout, once
 * @param diskStallLimit how long a write may take before a leader transfers leadership; after twice
 *     as long it steps down. Default 2 s, at least one heartbeat interval
 * @param retainBytesMax the maximum bytes of entries that are retained for lagging followers after
 *     a snapshot covers them; default 256 MiB, 0 or more
 * @param readsMax the maximum number of pending reads, beyond which reads are rejected; default
 *     16384, at least 1
 * @param promotionLagBytesMax the maximum lag in bytes at which a joining learner is promoted to
 *     voter; default 1 MiB, 0 or more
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

  /** Selects how the leader confirms reads: with a quorum (ReadIndex) or with a lease. */
  public enum Leases {
    /** A quorum confirms the leader for each read (ReadIndex). Does not depend on clocks. */
    OFF,
    /**
     * After a quorum has acknowledged a heartbeat, the leader serves reads without messages for one
     * election timeout minus the clock drift. Reads are linearizable only while the nodes' clocks
     * run within {@link CoreConfig#clockDriftMax} of each other and no clock stops while its node
     * is running. Must be set on all nodes of a group.
     */
    ON
  }

  public CoreConfig {
    NodeIds.requireNode(self);
    requireNonNull(leases, "leases");
    Require.atLeast("heartbeatInterval", heartbeatInterval, Duration.ofNanos(1));
    Require.atLeast("electionTimeout", electionTimeout, heartbeatInterval.multipliedBy(3));
    Require.atLeast("commitNoticeDelay", commitNoticeDelay, Duration.ZERO);
    Require.atLeast("diskStallLimit", diskStallLimit, heartbeatInterval);
    Require.atLeast("messageBytesMax", messageBytesMax, 1);
    Require.atLeast("inflightMessagesMax", inflightMessagesMax, 1);
    Require.atLeast("inflightBytesMax", inflightBytesMax, 1);
    Require.atLeast("uncommittedBytesMax", uncommittedBytesMax, 1);
    Require.atLeast("retainBytesMax", retainBytesMax, 0);
    Require.atLeast("readsMax", readsMax, 1);
    Require.atLeast("promotionLagBytesMax", promotionLagBytesMax, 0);
    if (!(clockDriftMax >= 0 && clockDriftMax <= 1)) {
      throw new IllegalArgumentException("clockDriftMax: " + clockDriftMax + " (expected: 0..1)");
    }
  }

  /** Returns the default options for the node with the given id. */
  public static CoreConfig defaults(long self) {
    return new Builder(self).build();
  }

  /**
   * Returns the maximum bytes of entries that a leader retains after a snapshot from which a
   * follower is catching up: four times {@link #retainBytesMax}, and at least 1 GiB.
   */
  public long catchUpBytesMax() {
    return Math.max(1L << 30, 4 * Math.min(retainBytesMax, Long.MAX_VALUE / 4));
  }

  /** Returns a copy with the given {@link #messageBytesMax}. */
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

  /** Returns a builder for the node with the given id, initialized with the defaults. */
  public static Builder builder(long self) {
    return new Builder(self);
  }

  /** A builder of {@link CoreConfig} instances. Not thread-safe. */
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

    /** Sets {@link CoreConfig#electionTimeout}. */
    public Builder electionTimeout(Duration value) {
      electionTimeout = value;
      return this;
    }

    /** Sets {@link CoreConfig#heartbeatInterval}. */
    public Builder heartbeatInterval(Duration value) {
      heartbeatInterval = value;
      return this;
    }

    /** Sets {@link CoreConfig#messageBytesMax}. */
    public Builder messageBytesMax(long value) {
      messageBytesMax = value;
      return this;
    }

    /** Sets {@link CoreConfig#inflightMessagesMax}. */
    public Builder inflightMessagesMax(int value) {
      inflightMessagesMax = value;
      return this;
    }

    /** Sets {@link CoreConfig#inflightBytesMax}. */
    public Builder inflightBytesMax(long value) {
      inflightBytesMax = value;
      return this;
    }

    /** Sets {@link CoreConfig#uncommittedBytesMax}. */
    public Builder uncommittedBytesMax(long value) {
      uncommittedBytesMax = value;
      return this;
    }

    /** Sets {@link CoreConfig#commitNoticeDelay}. */
    public Builder commitNoticeDelay(Duration value) {
      commitNoticeDelay = value;
      return this;
    }

    /** Sets {@link CoreConfig#leases}. */
    public Builder leases(Leases value) {
      leases = value;
      return this;
    }

    /** Sets {@link CoreConfig#clockDriftMax}. */
    public Builder clockDriftMax(double value) {
      clockDriftMax = value;
      return this;
    }

    /** Sets {@link CoreConfig#priority}. */
    public Builder priority(int value) {
      priority = value;
      return this;
    }

    /** Sets {@link CoreConfig#diskStallLimit}. */
    public Builder diskStallLimit(Duration value) {
      diskStallLimit = value;
      return this;
    }

    /** Sets {@link CoreConfig#retainBytesMax}. */
    public Builder retainBytesMax(long value) {
      retainBytesMax = value;
      return this;
    }

    /** Sets {@link CoreConfig#readsMax}. */
    public Builder readsMax(int value) {
      readsMax = value;
      return this;
    }

    /** Sets {@link CoreConfig#promotionLagBytesMax}. */
    public Builder promotionLagBytesMax(long value) {
      promotionLagBytesMax = value;
      return this;
    }

    /**
     * Validates the options and returns the configuration.
     *
     * @throws IllegalArgumentException if a value is out of range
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
