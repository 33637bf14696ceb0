package io.quorate.compatibility.stored.participants;

import static io.quorate.compatibility.stored.Fixture.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.SqlWork;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;

/**
 * Barrier rows in the states 6 to 8, whose work has committed and then failed. It also has a
 * confirmed and a cancelled row with an empty result, which is stored as null on PostgreSQL.
 */
public record UnfinishedWorkStore(Backend backend) implements Store {
  private static final Instant STARTED = Instant.parse("2024-05-06T07:08:09.123Z");

  private Verdict execute(DataSource database, String tx, Phase phase, SqlWork<byte[]> work) {
    var ref = new BranchRef(new TxId(tx), "stock", phase, 3, new Epoch("shop", 42), STARTED);
    return backend.barrier().execute(database, ref, work);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    DataSource database = backend.dataSource(fixture);
    for (String tx : List.of("trying", "confirming", "cancelling")) {
      for (Phase phase : Phase.values()) {
        reportCall(fixture, database, tx, phase);
      }
    }
    reportCall(fixture, database, "confirmed", Phase.CONFIRM);
    reportCall(fixture, database, "cancelled", Phase.CANCEL);

    Connection connection = fixture.closing(database.getConnection());
    try (Statement statement = connection.createStatement()) {
      try (ResultSet rows = statement.executeQuery("select tx, state from tx_barrier order by 2")) {
        while (rows.next()) {
          fixture.report(rows.getString(1), "has the state", rows.getInt(2));
        }
      }
      // This is the operator's repair of a try that has done all its work.
      statement.executeUpdate("update tx_barrier set state = 1 where tx = 'trying'");
    }
    reportCall(fixture, database, "trying", Phase.CANCEL);
  }

  private void reportCall(Fixture fixture, DataSource database, String tx, Phase phase) {
    SqlWork<byte[]> work =
        connection -> {
          fixture.report(tx, phase, "runs");
          return bytes("new");
        };
    Verdict verdict = execute(database, tx, phase, work);
    fixture.report(
        tx,
        phase,
        verdict instanceof Verdict.Ok ok
            ? "Ok[" + new String(ok.result(), UTF_8) + "]"
            : verdict.getClass().getSimpleName());
  }
}
