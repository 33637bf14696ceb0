package io.quorate.demo.check;

import io.quorate.demo.database.Department;
import io.quorate.demo.database.Sql;
import io.quorate.demo.load.Answer;
import io.quorate.demo.order.Pricing;
import io.quorate.demo.wire.Placed;
import io.quorate.demo.wire.StandingReply;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks that no transaction is left in doubt in the coordinator, the barriers or the databases.
 */
final class InDoubtAudit {
  /** The value of {@code tx_barrier.state} for a branch that was applied and not compensated. */
  private static final int TRIED = 1;

  /** The steps of the saga that every order has. */
  private static final List<String> DELIVERY = List.of("hold-stock", "pick-stock", "ship");

  private static final List<String> CARD = List.of("authorize-payment", "capture-payment");

  private InDoubtAudit() {}

  static List<Finding> of(
      DatabaseSnapshots snapshots, Map<String, Answer> answers, StandingReply coordinator)
      throws SQLException {
    return List.of(
        barriers(snapshots, answers).atRest(), noneInDoubt(snapshots, coordinator).atRest());
  }

  /**
   * Checks that every branch of a successful order is applied, and no branch of any other order.
   */
  private static Finding barriers(DatabaseSnapshots snapshots, Map<String, Answer> answers)
      throws SQLException {
    Set<String> expected = new TreeSet<>();
    for (Answer answer : answers.values()) {
      if (answer.result() == Placed.Result.DONE) {
        Stream.concat(
                DELIVERY.stream(),
                Pricing.usesWallet(answer.order()) ? Stream.empty() : CARD.stream())
            .forEach(branch -> expected.add(answer.order().getId() + ' ' + branch));
      }
    }
    Set<String> applied = new TreeSet<>();
    long rows = 0;
    for (Department department : Department.SERVICES) {
      Connection database = snapshots.of(department);
      rows += Sql.number(database, "select count(*) from tx_barrier");
      applied.addAll(
          Sql.texts(database, "select tx || ' ' || branch from tx_barrier where state = " + TRIED));
    }
    applied.removeIf(Effects::isFromPage);
    Set<String> wrong = new TreeSet<>(applied);
    wrong.removeAll(expected);
    expected.removeAll(applied);
    wrong.addAll(expected);
    return new Finding(
        "the barriers agree with the answers",
        String.format(
            Locale.ROOT,
            "%,d branches, %,d in effect, %,d disagree%s",
            rows,
            applied.size(),
            wrong.size(),
            Examples.of(wrong)),
        wrong.isEmpty());
  }

  private static Finding noneInDoubt(DatabaseSnapshots snapshots, StandingReply coordinator)
      throws SQLException {
    int prepared = snapshots.prepared();
    return new Finding(
        "no transaction is left in doubt",
        String.format(
            Locale.ROOT,
            "%s unfinished, %,d parked, %,d prepared",
            Audit.unfinished(coordinator),
            coordinator.getParked(),
            prepared),
        coordinator.hasUnfinished()
            && coordinator.getUnfinished() == 0
            && coordinator.getParked() == 0
            && prepared == 0);
  }
}
