package io.quorate.raftsim.soak;

import io.quorate.raftsim.soak.Fault.Kind;
import io.quorate.testkit.linearizability.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of a soak test.
 *
 * <p>A node is <em>in doubt</em> while its log may be missing entries that it has acknowledged, for
 * example after disk corruption.
 *
 * @param done the number of successful operations
 * @param refused the number of operations that were certainly not applied
 * @param unknown the number of operations with an unknown outcome
 * @param acknowledgedWrites the number of acknowledged writes; none of them is lost if there are no
 *     findings
 * @param faults how often each kind of fault was injected
 * @param network the implementation of the links
 * @param doubts the number of restarts at which a corrupted log was detected as incomplete
 * @param elections the number of terms in which a leader was observed
 * @param longestGap the longest time without a successful operation
 * @param verdict the result of the linearizability check
 * @param converged whether all nodes had the same state in the end
 * @param findings other errors
 * @param history the file with the history
 */
public record SoakReport(
    long done,
    long refused,
    long unknown,
    long acknowledgedWrites,
    Map<Kind, Integer> faults,
    String network,
    int doubts,
    int elections,
    Duration longestGap,
    Verdict verdict,
    boolean converged,
    List<String> findings,
    Path history) {
  public SoakReport {
    faults = Map.copyOf(faults);
    findings = List.copyOf(findings);
  }

  /**
   * Returns whether the history is linearizable, the nodes have converged and there are no
   * findings.
   */
  public boolean isSound() {
    return verdict instanceof Verdict.Linearizable && converged && findings.isEmpty();
  }

  /** Returns a human-readable, multi-line summary. */
  public String words() {
    StringBuilder text = new StringBuilder();
    text.append(
        "operations: %d done, %d refused, %d unknown; %d writes acknowledged%n"
            .formatted(done, refused, unknown, acknowledgedWrites));
    text.append("faults:");
    for (Kind kind : Kind.values()) {
      if (faults.containsKey(kind)) {
        text.append(" %s %d".formatted(kind, faults.get(kind)));
      }
    }
    text.append(
        String.format(
            Locale.ROOT,
            "%nnodes that started in doubt: %d; elections seen: %d; longest time without a"
                + " successful operation: %.3f s%n",
            doubts,
            elections,
            longestGap.toMillis() / 1e3));
    text.append(converged ? "converged%n".formatted() : "NOT converged%n".formatted());
    findings.forEach(finding -> text.append("WRONG: %s%n".formatted(finding)));
    text.append("history: %s%n".formatted(history));
    text.append(
        switch (verdict) {
          case Verdict.Linearizable good ->
              "linearizable: %d keys, %d steps".formatted(good.orders().size(), good.steps());
          case Verdict.Undecided open -> "UNDECIDED, the search reached a limit: " + open.reached();
          case Verdict.Violation violation -> "VIOLATION: " + violation;
        });
    return text.append("%nverdict: %s".formatted(isSound() ? "sound" : "NOT SOUND")).toString();
  }
}
