package io.quorate.compatibility.stored.participants;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Sql;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;

/**
 * A barrier in PostgreSQL, whose rows in the states 1 to 5 were written in a framework's
 * transactions. They are read with the plain {@code execute}, which every release has.
 */
public final class FrameworkRows implements Store {
  private static final Barrier BARRIER = Barrier.postgres();
  private static final List<String> IDS =
      List.of("tried", "confirmed", "cancelled", "overtaken", "refused");

  @Override
  public void read(Fixture fixture) throws Exception {
    DataSource source = fixture.postgres();
    String query = "select tx, state, try_result, end_result from tx_barrier order by tx";
    Sql.rows(source, query).forEach(row -> fixture.report("row, state and results: " + row));
    for (String id : IDS) {
      for (Phase phase : Phase.values()) {
        fixture.report(call(source, id, phase));
      }
    }
  }

  private static String call(DataSource source, String id, Phase phase) {
    var ran = new AtomicBoolean();
    Verdict verdict =
        BARRIER.execute(
            source,
            UnfinishedRows.ref(id, phase),
            connection -> {
              ran.set(true);
              return new byte[0];
            });
    String result =
        switch (verdict) {
          case Verdict.Ok(byte[] bytes) -> " '" + new String(bytes, UTF_8) + "'";
          case Verdict.No(String reason) when id.equals("refused") -> " '" + reason + "'";
          default -> "";
        };
    String work = ran.get() ? "and runs the work" : "without the work";
    return "%s: %s is %s%s, %s"
        .formatted(id, phase, verdict.getClass().getSimpleName(), result, work);
  }
}
