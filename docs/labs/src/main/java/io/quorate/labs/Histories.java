package io.quorate.labs;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;

/** Runs a participant through every short sequence of calls that two or three orders can cause. */
final class Histories {
  private static final int CALLS_MAX = 6;

  /**
   * The sizes of the orders. The first two use up the stock exactly. In the other sets it suffices
   * for only one order at a time, and a third order allows a second refusal.
   */
  private static final List<List<Integer>> SIZES =
      List.of(List.of(4, 6), List.of(6, 7), List.of(6, 7, 8));

  private record Call(Phase phase, String order, int units) {}

  private record History(List<Integer> sizes, List<Call> calls) {
    /** A third order multiplies the number of sequences, so they are one call shorter. */
    boolean isComplete() {
      return calls.size() == (sizes.size() == 2 ? CALLS_MAX : CALLS_MAX - 1);
    }

    History then(Call call) {
      List<Call> longer = new ArrayList<>(calls);
      longer.add(call);
      return new History(sizes, longer);
    }
  }

  private Histories() {}

  /**
   * Searches breadth first, so that the reported failure is a shortest one.
   *
   * @param participants creates a fresh program and its model
   * @return a description of what the program has passed
   */
  static String check(List<Phase> phases, Function<Trace, Reservations> participants) {
    Queue<History> queue = new ArrayDeque<>();
    SIZES.forEach(sizes -> queue.add(new History(sizes, List.of())));
    int count = 0;
    while (!queue.isEmpty()) {
      History history = queue.remove();
      Reservations model = replay(history, participants);
      if (history.isComplete()) {
        continue;
      }
      for (int index = 0; index < history.sizes().size(); index++) {
        String order = "order-" + (index + 1);
        for (Phase phase : phases) {
          if (model.isLegal(phase, order)) {
            queue.add(history.then(new Call(phase, order, history.sizes().get(index))));
            count++;
          }
        }
      }
    }
    return "any of the " + count + " sequences of up to " + CALLS_MAX + " calls";
  }

  private static Reservations replay(History history, Function<Trace, Reservations> participants) {
    Trace trace = new Trace();
    Reservations model = participants.apply(trace);
    for (Call call : history.calls()) {
      try {
        model.call(call.phase(), call.order(), call.units());
      } catch (Refusal expected) {
        // The model passes on only the refusals that it allows.
      }
      trace.requireCorrect();
    }
    return model;
  }
}
