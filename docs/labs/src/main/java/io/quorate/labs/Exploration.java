package io.quorate.labs;

import io.quorate.testkit.crash.CrashPoints;
import io.quorate.testkit.crash.CrashReport;
import io.quorate.testkit.crash.CrashViolation;
import io.quorate.testkit.crash.Fault;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Runs a participant under every combination of a few faults, without a barrier.
 *
 * @param <S> the state of one run, which adds one line to the trace for each call
 */
final class Exploration<S> {

  private final Function<Trace, S> states;
  private Trace trace = new Trace();
  private S state;

  Exploration(Function<Trace, S> states) {
    this.states = states;
    state = states.apply(trace);
  }

  S state() {
    return state;
  }

  /** Explores one transaction, whose failures are the shortest, and then samples two. */
  String run(int seeds, CrashPoints first, byte[] second) {
    return "no mistake in "
        + (explore(first, one -> one.faultsMax(2).exhaust())
            + explore(first.and(second), both -> both.sample(seeds)))
        + " runs with crashes and with lost, late and repeated calls";
  }

  private long explore(CrashPoints transactions, Function<CrashPoints, CrashReport> search) {
    try {
      CrashPoints prepared =
          transactions
              .only(
                  List.of(
                      Fault.CRASH,
                      Fault.CALL_LOST,
                      Fault.REPLY_LOST,
                      Fault.CALL_LATE,
                      Fault.DUPLICATE))
              .mishapsMax(2)
              .faultsMax(3)
              .performingUnguarded(
                  () -> {
                    trace = new Trace();
                    state = states.apply(trace);
                  },
                  () -> {
                    if (trace.mistake() != null) {
                      throw new AssertionError(trace.mistake());
                    }
                  });
      return search.apply(prepared).runs();
    } catch (CrashViolation found) {
      throw new Trace.Failure(
          narrate(found.trace().lines()),
          Objects.requireNonNullElse(trace.mistake(), found.invariant()));
    }
  }

  /**
   * Keeps the simulator's faults, and describes each call by the line that the lab has recorded for
   * it.
   */
  private List<String> narrate(List<String> events) {
    Iterator<String> calls = trace.lines().iterator();
    List<String> lines = new ArrayList<>();
    for (String event : events) {
      String[] columns = (event.strip() + " ").split(" +", 4); // time, actor, kind, text
      if (!calls.hasNext()) {
        break;
      }
      String call = "the call to " + columns[3].split(" ", 2)[0];
      String line =
          switch (columns[2]) {
            case "ok", "no" -> columns[1] + ": " + calls.next();
            case "CALL_LOST" -> "network: loses " + call;
            case "CALL_LATE" -> "network: delays " + call;
            case "DUPLICATE" -> "network: will repeat " + call;
            case "REPLY_LOST" -> "network: will lose the response of " + call;
            case "LATE" -> "network: now delivers the old copy of " + call;
            case "acquired" ->
                lines.isEmpty()
                    ? "coordinator: starts"
                    : "coordinator: crashes, and recovers from its log";
            case "reply" ->
                columns[3].contains("Unknown")
                    ? "coordinator: gets no response, and times out"
                    : "";
            default -> "";
          };
      if (!line.isEmpty()) {
        lines.add(line);
      }
    }
    calls.forEachRemaining(lines::add); // A violation ends the run before its call is noted.
    return lines;
  }
}
