package io.quorate.labs;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/** Compares a participant's stock with what its calls so far should have left. */
final class Reservations {
  static final int STOCK = 10;

  /** The order that another service accepts. It declines all others. */
  static final String ACCEPTED = "order-2";

  private final Trace trace;
  private final Map<String, Phase> phases = new HashMap<>();
  private final Set<String> cancelledByOther = new HashSet<>();
  private final Supplier<String> actual;
  private final BiFunction<Integer, Integer, String> expected;

  /**
   * Creates the model of one run.
   *
   * @param expected formats the free and the held units like {@code actual}
   */
  Reservations(
      Trace trace, Supplier<String> actual, BiFunction<Integer, Integer, String> expected) {
    this.trace = trace;
    this.actual = actual;
    this.expected = expected;
  }

  void call(Phase phase, String method, String order, ObjIntConsumer<String> code) {
    Phase before = phases.get(order);
    if (before == null || phase != Phase.TRY) {
      phases.put(order, phase);
    }
    RuntimeException thrown = null;
    try {
      code.accept(order, units(order));
    } catch (RuntimeException e) {
      thrown = e;
    }
    String response =
        thrown == null ? "ok" : thrown instanceof Refusal ? "refused" : Trace.describe(thrown);
    trace.add(
        "%s(%s, %d) -> %s; %s".formatted(method, order, units(order), response, actual.get()));
    String right =
        expected.apply(STOCK - units(Phase.TRY) - units(Phase.CONFIRM), units(Phase.TRY));
    String why =
        before == phase
            ? "this call is a duplicate"
            : phase == Phase.TRY && before != null
                ? order + " had already been " + (before == Phase.CANCEL ? "undone" : "confirmed")
                : phase == Phase.CANCEL && before == null
                    ? order + " had reserved nothing"
                    : "this is an ordinary call";
    trace.expect(
        actual.get().equals(right),
        "%s, so expected %s, but found %s".formatted(why, right, actual.get()));
    boolean isLate = phase == Phase.TRY && before != null && before != Phase.TRY;
    if (isLate && before == Phase.CANCEL) {
      trace.expect(thrown instanceof Refusal, why + ", so this call must throw a Refusal");
    } else {
      trace.expect(
          thrown == null || (isLate && thrown instanceof Refusal), why + ", so it must succeed");
    }
    if (thrown instanceof Refusal && isLate) {
      throw thrown;
    }
  }

  /** Alternates between two orders, which a program fails if it remembers only the latest one. */
  static void alternate(Function<Trace, BiConsumer<Phase, String>> participants) {
    for (List<Phase> calls :
        List.of(
            List.of(Phase.CANCEL, Phase.TRY),
            List.of(Phase.TRY, Phase.TRY, Phase.CANCEL, Phase.CANCEL, Phase.TRY))) {
      Trace trace = new Trace();
      BiConsumer<Phase, String> participant = participants.apply(trace);
      for (Phase phase : calls) {
        for (String order : List.of("order-1", ACCEPTED)) {
          try {
            participant.accept(phase, order);
          } catch (Refusal late) {
            // The trace has the verdict on it.
          }
          trace.requireCorrect();
        }
      }
    }
  }

  /** Responds as the transaction's other participant. */
  void other(String order) {
    boolean accepts = order.equals(ACCEPTED) && !cancelledByOther.contains(order);
    trace.add((accepts ? "accepts " : "declines ") + order);
    if (!accepts) {
      throw new Refusal("declined");
    }
  }

  /** Confirms or cancels as the other participant. */
  void settleOther(Phase phase, String order) {
    if (phase == Phase.CANCEL) {
      cancelledByOther.add(order);
    }
    trace.add((phase == Phase.CONFIRM ? "confirms " : "cancels ") + order);
  }

  private static int units(String order) {
    return order.equals(ACCEPTED) ? 3 : 2;
  }

  private int units(Phase phase) {
    return phases.keySet().stream()
        .filter(order -> phases.get(order) == phase)
        .mapToInt(Reservations::units)
        .sum();
  }
}
