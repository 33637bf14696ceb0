package io.quorate.compatibility.stored.raft;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.testkit.linearizability.History;
import io.quorate.testkit.linearizability.HistoryReader;
import io.quorate.testkit.linearizability.HistoryWriter;
import io.quorate.testkit.linearizability.Linearizability;
import io.quorate.testkit.linearizability.Operation;
import io.quorate.testkit.linearizability.Register;
import io.quorate.testkit.linearizability.Verdict;

/** A history of a register's operations, some of whose responses were lost. */
public final class RegisterHistory implements Store {
  private static final String FILE = "history.jsonl";

  @Override
  public void read(Fixture fixture) throws Exception {
    History history = HistoryReader.read(fixture.directory.resolve(FILE), new Register());
    Verdict verdict = Linearizability.of(new Register()).check(history);
    fixture.report(
        "%d operations, %d unknown, the last %s"
            .formatted(
                history.operations().size(),
                history.operations().stream()
                    .filter(each -> each.outcome() == Operation.Outcome.UNKNOWN)
                    .count(),
                HistoryWriter.line(history.operations().getLast())));
    fixture.report(
        switch (verdict) {
          case Verdict.Linearizable good -> "linearizable, keys " + good.orders().keySet();
          case Verdict.Violation bad -> "a violation at " + bad.partition();
          case Verdict.Undecided open -> "undecided: " + open.reached();
        });
  }
}
