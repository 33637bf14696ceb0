package io.quorate.demo.check;

import io.quorate.demo.load.Answer;
import io.quorate.demo.load.Answers;
import io.quorate.demo.order.Pricing;
import io.quorate.demo.wire.Order;
import io.quorate.demo.wire.Placed;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Checks that every order took effect exactly once or was fully compensated, matching the outcome
 * that its client received.
 */
final class OrderAudit {
  private final Effects effects;
  private final Map<String, Answer> answers;

  private OrderAudit(Effects effects, Map<String, Answer> answers) {
    this.effects = effects;
    this.answers = answers;
  }

  /**
   * Checks the invariants of orders.
   *
   * @param outcomes a copy of the answers, taken before the effects were read
   */
  static List<Finding> of(
      Effects effects, Map<String, Answer> outcomes, Answers answers, int placed) {
    OrderAudit audit = new OrderAudit(effects, outcomes);
    return List.of(
        audit.ended(placed).atRest(),
        audit.noDuplicateEffects(),
        audit.done(),
        audit.undone(),
        audit.noOrphanedEffects().atRest(),
        sameAnswer(answers),
        audit.approved(answers));
  }

  private Finding approved(Answers decisions) {
    List<String> large =
        withResult(Placed.Result.DONE).stream()
            .map(Answer::order)
            .filter(Pricing::needsApproval)
            .map(Order::getId)
            .sorted()
            .toList();
    List<String> wrong = large.stream().filter(order -> !decisions.isApproved(order)).toList();
    return new Finding(
        "large orders were done only after an approval",
        String.format(
            Locale.ROOT,
            "%,d done, %,d without one%s",
            large.size(),
            wrong.size(),
            Examples.of(wrong)),
        wrong.isEmpty());
  }

  private Finding ended(int placed) {
    List<String> open =
        answers.values().stream()
            .filter(answer ->
                answer.result() != Placed.Result.DONE && answer.result() != Placed.Result.UNDONE)
            .map(answer -> answer.order().getId() + " " + answer.result())
            .sorted()
            .toList();
    return new Finding(
        "every order ended",
        String.format(
            Locale.ROOT,
            "%,d placed, %,d answered, %,d neither done nor undone%s",
            placed,
            answers.size(),
            open.size(),
            Examples.of(open)),
        answers.size() == placed && open.isEmpty());
  }

  private Finding noDuplicateEffects() {
    List<String> twice = new ArrayList<>();
    long total = 0;
    for (var order : effects.byOrder().entrySet()) {
      for (var effect : order.getValue().entrySet()) {
        total++;
        if (effect.getValue().times() > 1) {
          twice.add(
              "%s %s %d times"
                  .formatted(order.getKey(), effect.getKey(), effect.getValue().times()));
        }
      }
    }
    return new Finding(
        "no effect happened twice",
        String.format(
            Locale.ROOT,
            "%,d effects, %,d more than once%s",
            total,
            twice.size(),
            Examples.of(twice)),
        twice.isEmpty());
  }

  /** Checks that each successful ("done") order has exactly the expected effects. */
  private Finding done() {
    List<Answer> done = withResult(Placed.Result.DONE);
    List<String> wrong =
        done.stream()
            .filter(answer ->
                !effects.of(answer.order().getId()).equals(Effects.ofDone(answer.order())))
            .map(answer -> answer.order().getId())
            .sorted()
            .toList();
    return new Finding(
        "done orders are paid, picked and shipped exactly once",
        String.format(
            Locale.ROOT, "%,d done, %,d differ%s", done.size(), wrong.size(), Examples.of(wrong)),
        wrong.isEmpty());
  }

  /** Checks that every effect of a rolled-back ("undone") order was compensated. */
  private Finding undone() {
    List<Answer> undone = withResult(Placed.Result.UNDONE);
    List<String> wrong =
        undone.stream()
            .map(answer -> answer.order().getId())
            .filter(order -> !Effects.leftOver(effects.of(order)).isEmpty())
            .sorted()
            .toList();
    return new Finding(
        "undone orders have no effect left",
        String.format(
            Locale.ROOT,
            "%,d undone, %,d with effects left%s",
            undone.size(),
            wrong.size(),
            Examples.of(wrong)),
        wrong.isEmpty());
  }

  private List<Answer> withResult(Placed.Result result) {
    return answers.values().stream().filter(answer -> answer.result() == result).toList();
  }

  private Finding noOrphanedEffects() {
    List<String> orphaned =
        effects.byOrder().keySet().stream().filter(order -> !answers.containsKey(order)).toList();
    return new Finding(
        "every effect belongs to an answered order",
        String.format(
            Locale.ROOT,
            "%,d orders with effects, %,d unknown to the clients%s",
            effects.byOrder().size(),
            orphaned.size(),
            Examples.of(orphaned)),
        orphaned.isEmpty());
  }

  private static Finding sameAnswer(Answers answers) {
    return new Finding(
        "an order placed again gets the same answer",
        String.format(
            Locale.ROOT,
            "%,d placed again, %,d answers differ%s",
            answers.repeated(),
            answers.contradicted().size(),
            Examples.of(answers.contradicted())),
        answers.contradicted().isEmpty());
  }
}
