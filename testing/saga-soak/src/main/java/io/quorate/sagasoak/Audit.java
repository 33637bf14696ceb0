package io.quorate.sagasoak;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares the responses that callers received, the log, and the effects in the database.
 *
 * <p>A run is sound only if every acknowledged saga has ended, no effect happened twice or survived
 * an undo, no two sagas held a lock together, and every reported outcome matches the log and the
 * effects.
 *
 * @param logged the final status of every saga in the log
 * @param effects in the order in which they were written
 */
record Audit(List<Report> reports, Map<Order, Status> logged, List<Effect> effects) {
  /** A response to a caller, which also acknowledges that the saga exists. */
  record Report(Order order, Status status) {}

  /** A committed action or compensation. */
  record Effect(Order order, String step, boolean isUndo) {
    @Override
    public String toString() {
      return isUndo ? "undo " + step : step;
    }
  }

  /** Returns one line for each violation. */
  List<String> violations() {
    Set<String> found = new TreeSet<>();
    for (Report report : reports) {
      Status status = logged.get(report.order());
      if (status == null) {
        found.add(report.order() + ": acknowledged, but not in the log");
      } else if (!report.status().allows(status)) {
        found.add(
            "%s: reported as %s, but logged as %s"
                .formatted(report.order(), report.status(), status));
      }
    }
    Map<Order, List<Effect>> byOrder =
        effects.stream().collect(Collectors.groupingBy(Effect::order));
    for (Order order : byOrder.keySet()) {
      if (!logged.containsKey(order)) {
        found.add(order + ": has effects, but is not in the log");
      }
    }
    logged.forEach((order, status) -> {
      List<Effect> own = byOrder.getOrDefault(order, List.of());
      check(order, status, own)
          .ifPresent(rule -> found.add("%s: %s: %s with %s".formatted(order, rule, status, own)));
    });
    checkLocks(found);
    return List.copyOf(found);
  }

  private static Optional<String> check(Order order, Status status, List<Effect> effects) {
    if (Set.copyOf(effects).size() < effects.size()) {
      return Optional.of("duplicate effect");
    }
    if (!status.hasEnded()) {
      return Optional.of("not ended");
    }
    if (status == Status.DONE ? order.isRefused() : !order.mayBeUndone()) {
      return Optional.of("wrong outcome");
    }
    long actions =
        status == Status.DONE
            ? OrderSaga.STEPS.size()
            : effects.stream().filter(effect -> !effect.isUndo()).count();
    List<String> steps = OrderSaga.STEPS.stream().limit(actions).toList();
    List<Effect> expected = new ArrayList<>();
    steps.forEach(step -> expected.add(new Effect(order, step, false)));
    if (status == Status.UNDONE) {
      steps.reversed().forEach(step -> expected.add(new Effect(order, step, true)));
    }
    return effects.equals(expected) ? Optional.empty() : Optional.of("wrong effects");
  }

  /** A lock is held from before the first effect until the end, so effects must not interleave. */
  private void checkLocks(Set<String> found) {
    Map<String, Order> holders = new HashMap<>();
    Set<Order> seen = new HashSet<>();
    for (Effect effect : effects) {
      Order order = effect.order();
      Order previous = holders.put(order.lock(), order);
      if (!seen.add(order) && !order.equals(previous)) {
        found.add("%s: shared the lock %s with %s".formatted(order, order.lock(), previous));
      }
    }
  }
}
