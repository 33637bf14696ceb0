package io.quorate.compatibility.stored.participants;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Sql;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;

/**
 * A barrier in PostgreSQL. Three rows are in the states 6 to 8, because their work committed and
 * then failed. Two have ended with an empty result, which is stored as null.
 */
public final class UnfinishedRows implements Store {
  private static final Barrier BARRIER = Barrier.postgres();
  private static final Instant STARTED = Instant.parse("2100-01-01T00:00:00Z");
  private static final List<String> IDS =
      List.of("trying", "confirming", "cancelling", "confirmed", "cancelled");

  static BranchRef ref(String id, Phase phase) {
    return new BranchRef(new TxId(id), "pay", phase, 1, new Epoch("shop", 1), STARTED);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    DataSource source = fixture.postgres();
    for (String id : IDS) {
      for (Phase phase : Phase.values()) {
        fixture.report(call(source, id, phase));
      }
    }
    String query = "select tx, state, end_result from tx_barrier order by tx";
    Sql.rows(source, query).forEach(row -> fixture.report("row, state and end result: " + row));
    // The operator's remedy for a try without a result that did all its work.
    Sql.execute(source, "update tx_barrier set state = 1 where state = 6");
    fixture.report("after the remedy, " + call(source, "trying", Phase.TRY));
    fixture.report("after the remedy, " + call(source, "trying", Phase.CANCEL));
  }

  private static String call(DataSource source, String id, Phase phase) {
    var ran = new AtomicBoolean();
    Verdict verdict =
        BARRIER.execute(
            source,
            ref(id, phase),
            connection -> {
              ran.set(true);
              return new byte[0];
            });
    String result =
        verdict instanceof Verdict.Ok(byte[] bytes) ? " of " + bytes.length + " bytes" : "";
    String work = ran.get() ? "and runs the work" : "without the work";
    return "%s: %s is %s%s, %s"
        .formatted(id, phase, verdict.getClass().getSimpleName(), result, work);
  }
}
