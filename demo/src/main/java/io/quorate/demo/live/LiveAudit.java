package io.quorate.demo.live;

import io.quorate.demo.check.Audit;
import io.quorate.demo.check.Finding;
import io.quorate.demo.database.Databases;
import io.quorate.demo.load.Answers;
import io.quorate.demo.wire.StandingReply;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats the audit while orders are in flight. Thread-safe. */
final class LiveAudit {
  private static final Logger LOGGER = LoggerFactory.getLogger(LiveAudit.class);
  private static final Duration INTERVAL_MIN = Duration.ofSeconds(5);

  /**
   * An invariant as shown on the page.
   *
   * @param state {@code HOLDS}, {@code BROKEN}, or {@code LATER} if it cannot be checked until no
   *     order is in flight
   */
  record Invariant(String promise, String figures, String state) {}

  private final Databases databases;
  private final Answers answers;
  private volatile List<Finding> latestFindings = List.of();

  /** The findings of the final audit, which also covers the run itself; empty until then. */
  private volatile List<Finding> finalFindings = List.of();

  LiveAudit(Databases databases, Answers answers) {
    this.databases = databases;
    this.answers = answers;
  }

  /**
   * Runs one audit and returns the delay until the next, which is long enough that auditing takes
   * less than 10% of the time.
   */
  Duration run() {
    long began = System.nanoTime();
    try {
      latestFindings =
          Audit.of(databases, answers, answers.count(), StandingReply.getDefaultInstance());
    } catch (SQLException failed) {
      LOGGER.info("audit failed cause={}", failed.toString());
    }
    return Duration.ofNanos(Math.max(INTERVAL_MIN.toNanos(), 10 * (System.nanoTime() - began)));
  }

  void setFinal(List<Finding> findings) {
    finalFindings = List.copyOf(findings);
    latestFindings = finalFindings;
  }

  List<Invariant> invariants() {
    List<Finding> audited = finalFindings;
    return audited.isEmpty()
        ? latestFindings.stream().map(LiveAudit::inFlight).toList()
        : audited.stream().map(finding -> of(updated(finding))).toList();
  }

  private static Invariant inFlight(Finding finding) {
    return finding.kind() == Finding.Kind.ALWAYS
        ? of(finding)
        : new Invariant(finding.promise(), "", "LATER");
  }

  /** Returns the latest result of an invariant, unless the final audit has found it broken. */
  private Finding updated(Finding audited) {
    return latestFindings.stream()
        .filter(latest -> latest.kind() == Finding.Kind.ALWAYS && audited.holds())
        .filter(latest -> latest.promise().equals(audited.promise()))
        .findAny()
        .orElse(audited);
  }

  private static Invariant of(Finding finding) {
    return new Invariant(
        finding.promise(), finding.figures(), finding.holds() ? "HOLDS" : "BROKEN");
  }
}
