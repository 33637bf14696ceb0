package io.quorate.saga.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.saga.scripts.Client.Resend;
import io.quorate.saga.scripts.Row.Evidence;
import io.quorate.saga.scripts.Row.Kind;
import io.quorate.saga.scripts.Row.Start;
import io.quorate.saga.scripts.Row.Via;
import io.quorate.saga.scripts.Run.InTheCall;
import io.quorate.saga.scripts.StepCode.Code;
import io.quorate.saga.scripts.StepCode.Lookup;
import io.quorate.testsupport.Scaled;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Runs every script of one step that has only a few deviations from the usual. Whatever happens to
 * its requests and its coordinator, and whatever its code makes of that, the outcome agrees with
 * the participant's ledger, and no effect happens twice. A transaction may park.
 *
 * <p>The exceptions are the four limits of {@link Ending}. {@code every-script.csv} pins how many
 * scripts reach a limit and how many park needlessly, so a rule cannot pass by parking. The output
 * has the counts of each row, and the shortest script of each unusual ending.
 */
@Tag("scaled")
@Timeout(3_600)
@Execution(ExecutionMode.CONCURRENT)
final class EveryScriptTest {
  private static final int DEVIATIONS_DEEP = 4;

  /** Each limit names the run that looks the same to the coordinator, and needs that outcome. */
  private enum Ending {
    RIGHT,
    /** It has needed an operator after an unclear response, or with an effect. */
    PARKED,
    /** It has needed an operator although nothing had applied and every response was clear. */
    NEEDLESSLY_PARKED,
    /** The same, and {@code RETRY} does not end it. */
    NEEDLESSLY_STUCK,
    /** An SDK or a mesh has resent the request. That looks like a first request. */
    LIMIT_UNSEEN_RESEND,
    /** Without keys, a compensation overtakes its action. That looks like a lost request. */
    LIMIT_OVERTAKEN,
    /** A default pivot is killed in its call, and then refuses. That looks like an earlier kill. */
    LIMIT_KILLED_PIVOT,
    /** The log has lost a payment, and the lookup lags. That looks like a new payment. */
    LIMIT_LOST_PAYMENT,
    WRONG
  }

  private record Example(int deviations, String script) {}

  @ParameterizedTest(name = "{0} {1} {2}")
  @CsvFileSource(resources = "every-script.csv", numLinesToSkip = 1)
  void the_outcome_agrees_with_the_ledger(
      Via via, Evidence evidence, Kind kind, int deviationsQuick, String quick, String deep)
      throws SQLException {
    int deviations = Scaled.count(deviationsQuick, DEVIATIONS_DEEP);
    var script = new Script(deviations);
    Map<Ending, Integer> counts = new EnumMap<>(Ending.class);
    Map<Ending, Example> shortest = new EnumMap<>(Ending.class);
    try (var row = new Row(via, evidence, kind)) {
      do {
        Run run = row.start(script);
        Outcome<?> outcome = run.play();
        Ledger ledger = row.code().party().settle();
        Ending ending =
            !agrees(outcome, ledger, kind)
                ? limit(script, evidence, kind)
                : run.hasParked() ? parking(script, run, outcome, kind) : Ending.RIGHT;
        counts.merge(ending, 1, Integer::sum);
        Example known = shortest.get(ending);
        if (ending.compareTo(Ending.PARKED) > 0
            && (known == null || script.deviations() < known.deviations())) {
          String story = script + " -> " + outcome + ", " + ledger;
          shortest.put(ending, new Example(script.deviations(), story));
        }
      } while (script.next());
    }
    System.out.printf("%s %s %s: %s %s%n", via, evidence, kind, pinned(counts), counts);
    shortest.forEach((ending, it) -> System.out.printf("  %s: %s%n", ending, it.script()));

    assertThat(shortest.get(Ending.WRONG)).as("the shortest wrong ending").isNull();
    assertThat(pinned(counts))
        .as("scripts at a limit, needlessly parked, and needlessly stuck")
        .isEqualTo(deviations == deviationsQuick ? quick : deep);
  }

  private static boolean agrees(Outcome<?> outcome, Ledger ledger, Kind kind) {
    return ledger.isSound()
        && switch (outcome) {
          case Outcome.Done<?> _ -> ledger.equals(new Ledger(1, kind == Kind.TCC ? 1 : 0, 0));
          case Outcome.Undone<?> _ -> ledger.undone() == ledger.applied();
          case Outcome.Parked<?> _ -> true;
          case Outcome.Pending<?> _, Outcome.Hazard<?> _ -> false;
        };
  }

  private static Ending limit(Script script, Evidence evidence, Kind kind) {
    boolean isExternal = evidence != Evidence.DEFAULT && evidence != Evidence.GUARDED;
    boolean refusesItself = script.has(Code.REFUSES) || script.has(Code.REFUSES_FIRST);
    if (script.has(Resend.UNSEEN)
        && (isExternal || (evidence == Evidence.DEFAULT && refusesItself))) {
      return Ending.LIMIT_UNSEEN_RESEND;
    }
    if (evidence == Evidence.NO_KEYS
        && (kind == Kind.COMPENSATABLE || kind == Kind.TCC)
        && script.has(Event.DELAYED)) {
      return Ending.LIMIT_OVERTAKEN;
    }
    if (evidence == Evidence.DEFAULT
        && kind == Kind.PIVOT
        && script.has(InTheCall.KILL_IN_THE_CALL)
        && script.has(Code.REFUSES_FIRST)) {
      return Ending.LIMIT_KILLED_PIVOT;
    }
    return script.has(Start.RESTORED) && script.has(Lookup.LOOKUP_LAGS)
        ? Ending.LIMIT_LOST_PAYMENT
        : Ending.WRONG;
  }

  private static Ending parking(Script script, Run run, Outcome<?> outcome, Kind kind) {
    boolean cannotSucceed =
        kind == Kind.RETRIABLE && (script.has(Event.DECLINES) || script.has(Event.REJECTS));
    if (!run.hasParkedNeedlessly() || cannotSucceed) {
      return Ending.PARKED;
    }
    return outcome instanceof Outcome.Parked ? Ending.NEEDLESSLY_STUCK : Ending.NEEDLESSLY_PARKED;
  }

  private static String pinned(Map<Ending, Integer> counts) {
    int atLimits =
        counts.entrySet().stream()
            .filter(count -> count.getKey().name().startsWith("LIMIT"))
            .mapToInt(Map.Entry::getValue)
            .sum();
    return "%d/%d/%d"
        .formatted(
            atLimits,
            counts.getOrDefault(Ending.NEEDLESSLY_PARKED, 0),
            counts.getOrDefault(Ending.NEEDLESSLY_STUCK, 0));
  }
}
