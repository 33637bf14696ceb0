package io.quorate.twopc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.core.internal.tx.call.Causes.Mark;
import io.quorate.core.tx.Verdict;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A PostgreSQL transaction ID, with the context needed to trust {@code pg_xact_status} for it.
 *
 * <p>After a crash, the server reuses IDs that had not reached its write-ahead log on disk. The
 * status of such an ID describes an unrelated transaction, so trusting it could report lost work as
 * committed. An ID is therefore valid only within one <em>incarnation</em> of the server, that is,
 * until the next crash recovery, unless PREPARE has made it durable. It is never trusted on a
 * different server.
 *
 * @param number the transaction ID, or an empty string if it is unknown
 * @param incarnation the value of {@link #INCARNATION} when the ID was read; empty once the ID is
 *     durable
 * @param server the {@link ServerIdentity} of the server that assigned the ID; empty if not
 *     recorded
 */
record XactId(String number, String incarnation, String server) {
  static final XactId NONE = new XactId("", "", "");

  /** The status of an ID that the server has not assigned yet. */
  static final String FUTURE = "future";

  /** The status of an ID that a different server assigned. */
  static final String FOREIGN = "foreign";

  /**
   * SQL for a value that changes whenever the server recovers from a crash or a standby takes over:
   * the time of the last statistics reset. A clean restart preserves both this value and the IDs. A
   * manual reset changes it too, which is safe, because it only causes a valid ID to be distrusted.
   */
  static final String INCARNATION =
      "coalesce(extract(epoch from pg_stat_get_bgwriter_stat_reset_time())::text, 'never')";

  private static final Duration STILL_RUNNING = Duration.ofMillis(100);

  /** Returns a copy that stays valid after a crash, because PREPARE has made the ID durable. */
  XactId onDisk() {
    return new XactId(number, "", server);
  }

  byte[] encode() {
    String origin = server.isEmpty() ? incarnation : incarnation + '@' + server;
    return (origin.isEmpty() ? number : number + '/' + origin).getBytes(US_ASCII);
  }

  static XactId decode(byte[] evidence) {
    String[] parts = new String(evidence, US_ASCII).split("[/@]", 3);
    return new XactId(parts[0], parts.length > 1 ? parts[1] : "", parts.length > 2 ? parts[2] : "");
  }

  private Verdict onAnotherServer() {
    return new Verdict.Conflict(
        "unknown whether it has committed: another server has taken over from %s, where it was transaction %s; check whether its rows are there"
            .formatted(server, number));
  }

  /** Returns whether the ID cannot have been reused for another transaction. */
  private boolean isStillValid(String currentIncarnation) {
    return incarnation.isEmpty() || incarnation.equals(currentIncarnation);
  }

  /**
   * Returns the verdict for a commit or rollback that found the branch not prepared.
   *
   * @param status the result of {@code pg_xact_status}, which is {@code null} for a very old ID
   */
  Verdict ended(boolean commit, @Nullable String status, String currentIncarnation) {
    if (commit && FOREIGN.equals(status)) {
      return onAnotherServer();
    }
    if (commit && FUTURE.equals(status)) {
      return new Verdict.Conflict(
          "the server has no record of transaction %s: it was restored from an older copy"
              .formatted(number));
    }
    if (!isStillValid(currentIncarnation)) {
      // The ID is not marked durable, so the branch never voted yes and the decision is a
      // rollback. The branch did not survive the crash, so there is nothing left to do.
      return Branch.NOTHING;
    }
    return switch (status) {
      case "committed" ->
          commit
              ? Branch.NOTHING
              : new Verdict.Conflict(
                  "it was committed outside of this coordinator, transaction " + number);
      case "aborted" ->
          commit
              ? new Verdict.Conflict(
                  Mark.WAS_ROLLED_BACK.with(" outside of this coordinator, transaction " + number))
              : Branch.NOTHING;
      // The server has not yet detected that the original connection is lost.
      case "in progress" -> new Verdict.Ongoing(STILL_RUNNING);
      // No status is available, for example because the ID is too old or was not recorded. The
      // branch is not prepared, so assume that it ended as decided.
      case null, default -> Branch.NOTHING;
    };
  }

  /**
   * Returns the vote of a branch that is not prepared and that no coordinator has ended.
   *
   * @return Ok if it was committed externally or may have been lost in a failover, so that the
   *     second phase checks it against the decision
   */
  Verdict voteIfNotPrepared(@Nullable String status, String currentIncarnation) {
    if (FOREIGN.equals(status)) {
      return new Verdict.Ok(onDisk().encode());
    }
    if (!isStillValid(currentIncarnation)) {
      return new Verdict.No("its server failed before it was prepared");
    }
    return switch (status) {
      case "committed" -> new Verdict.Ok(onDisk().encode());
      case "in progress" -> new Verdict.Ongoing(STILL_RUNNING);
      case null, default -> new Verdict.No("it was rolled back, transaction " + number);
    };
  }

  /** Returns the outcome of a one-phase commit whose response was lost. */
  Verdict committed(@Nullable String status, String currentIncarnation) {
    if (FOREIGN.equals(status)) {
      return onAnotherServer();
    }
    if (!isStillValid(currentIncarnation)) {
      return "committed".equals(status)
          ? new Verdict.Conflict(
              "unknown whether it has committed: the server has failed since, and may have"
                  + " given its number "
                  + number
                  + " to another transaction")
          : neverCommitted();
    }
    return switch (status) {
      case "committed" -> Branch.NOTHING;
      case "aborted", FUTURE -> neverCommitted();
      case "in progress" -> new Verdict.Ongoing(STILL_RUNNING);
      case null, default -> new Verdict.Unknown("the server no longer knows transaction " + number);
    };
  }

  private Verdict neverCommitted() {
    return new Verdict.No("its commit did not take effect, transaction " + number);
  }
}
