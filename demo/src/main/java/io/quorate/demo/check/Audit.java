package io.quorate.demo.check;

import io.quorate.demo.database.Databases;
import io.quorate.demo.load.Answer;
import io.quorate.demo.load.Answers;
import io.quorate.demo.wire.StandingReply;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Checks the databases against the invariants and the outcomes that the clients received. */
public final class Audit {
  private Audit() {}

  /**
   * Checks all invariants. While orders are in flight, only the findings of the kind {@code ALWAYS}
   * are meaningful.
   *
   * @param placed how many orders the clients have placed
   * @param coordinator the status reported by the order replicas
   * @throws SQLException if a database cannot be read
   */
  public static List<Finding> of(
      Databases databases, Answers answers, int placed, StandingReply coordinator)
      throws SQLException {
    // Read first, so that the snapshots contain all effects of the answered orders.
    Map<String, Answer> outcomes = answers.all();
    List<Finding> findings = new ArrayList<>();
    try (DatabaseSnapshots snapshots = DatabaseSnapshots.open(databases)) {
      findings.addAll(MoneyAudit.of(snapshots.payment()));
      findings.addAll(WalletAudit.of(snapshots));
      findings.add(SettlementAudit.of(snapshots));
      findings.addAll(StockAudit.of(snapshots));
      findings.addAll(OrderAudit.of(Effects.read(snapshots), outcomes, answers, placed));
      findings.addAll(InDoubtAudit.of(snapshots, outcomes, coordinator));
    }
    return findings;
  }

  /** Returns the number of unfinished transactions as text, or "unknown" without a response. */
  public static String unfinished(StandingReply status) {
    return status.hasUnfinished()
        ? String.format(Locale.ROOT, "%,d", status.getUnfinished())
        : "unknown";
  }

  /** Returns the number of prepared transactions. */
  public static int prepared(Databases databases) throws SQLException {
    try (DatabaseSnapshots snapshots = DatabaseSnapshots.open(databases)) {
      return snapshots.prepared();
    }
  }

  /** Returns whether all captured payments have been settled, and no settlement is in flight. */
  public static boolean isSettled(Databases databases) throws SQLException {
    try (DatabaseSnapshots snapshots = DatabaseSnapshots.open(databases)) {
      return SettlementAudit.unsettled(snapshots.payment()) == 0 && snapshots.prepared() == 0;
    }
  }
}
