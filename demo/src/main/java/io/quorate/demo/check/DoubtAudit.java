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

/** Nothing is in doubt any more, for the coordinator, the barriers and the databases. */
final class DoubtAudit {
  /** The state of a barrier's row, as its schema names it: tried, and not undone since. */
  private static final int TRIED = 1;

  /** The steps of the saga that every order has. */
  private static final List<String> DELIVERY = List.of("hold-stock", "pick-stock", "ship");

  private static final List<String> CARD = List.of("authorize-payment", "capture-payment");

  private DoubtAudit() {}

  static List<Finding> of(Books books, Map<String, Answer> answers, StandingReply coordinator)
      throws SQLException {
    return List.of(barriers(books, answers).atRest(), left(books, coordinator).atRest());
  }

  /** Of a done order every branch stands as tried; of an undone one none does. */
  private static Finding barriers(Books books, Map<String, Answer> answers) throws SQLException {
    Set<String> expected = new TreeSet<>();
    for (Answer answer : answers.values()) {
      if (answer.result() == Placed.Result.DONE) {
        Stream.concat(
                DELIVERY.stream(),
                Pricing.usesWallet(answer.order()) ? Stream.empty() : CARD.stream())
            .forEach(branch -> expected.add(answer.order().getId() + ' ' + branch));
      }
    }
    Set<String> standing = new TreeSet<>();
    long rows = 0;
    for (Department department : Department.SERVICES) {
      Connection database = books.of(department);
      rows += Sql.number(database, "select count(*) from tx_barrier");
      standing.addAll(
          Sql.texts(database, "select tx || ' ' || branch from tx_barrier where state = " + TRIED));
    }
    standing.removeIf(Effects::isFromPage);
    Set<String> wrong = new TreeSet<>(standing);
    wrong.removeAll(expected);
    expected.removeAll(standing);
    wrong.addAll(expected);
    return new Finding(
        "the barriers agree with the answers",
        String.format(
            Locale.ROOT,
            "%,d branches, %,d in effect, %,d disagree%s",
            rows,
            standing.size(),
            wrong.size(),
            Examples.of(wrong)),
        wrong.isEmpty());
  }

  private static Finding left(Books books, StandingReply coordinator) throws SQLException {
    int prepared = books.prepared();
    return new Finding(
        "no transaction is left in doubt",
        String.format(
            Locale.ROOT,
            "%,d unfinished, %,d parked, %,d prepared",
            coordinator.getUnfinished(),
            coordinator.getParked(),
            prepared),
        coordinator.getUnfinished() == 0 && coordinator.getParked() == 0 && prepared == 0);
  }
}
