package io.quorate.compatibility.stored.participants;

import static io.quorate.compatibility.stored.Fixture.bytes;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.BarrierGc;
import io.quorate.core.tx.barrier.BarrierResult;
import io.quorate.core.tx.barrier.HeldBranch;
import io.quorate.core.tx.barrier.HeldBranches;
import io.quorate.core.tx.barrier.SqlWork;
import io.quorate.core.tx.codec.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;

/**
 * A barrier's tables: a branch in each state, and the watermark up to which old rows have been
 * garbage-collected.
 */
public record BarrierStore(Backend backend) implements Store {
  private static final Instant STARTED = Instant.parse("2024-05-06T07:08:09.123Z");
  private static final Instant COLLECTED = Instant.parse("2023-01-02T03:04:05Z");

  private static BranchRef ref(String tx, Phase phase, long epoch, Instant started) {
    return new BranchRef(new TxId(tx), "stock", phase, 3, new Epoch("shop", epoch), started);
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    DataSource database = backend.dataSource(fixture);
    try (Connection connection = database.getConnection()) {
      backend.barrier().createTable(connection);
    }
    for (String call :
        List.of(
            "held TRY",
            "confirmed TRY",
            "confirmed CONFIRM",
            "cancelled TRY",
            "cancelled CANCEL",
            "empty CANCEL",
            "refused TRY")) {
      String tx = call.split(" ")[0];
      SqlWork<byte[]> work =
          connection -> {
            if (tx.equals("refused")) {
              throw new Refusal("sold out");
            }
            return bytes("result of " + call);
          };
      backend
          .barrier()
          .execute(database, ref(tx, Phase.valueOf(call.split(" ")[1]), 42, STARTED), work);
    }
    BarrierGc.of(backend.barrier()).collect(database, COLLECTED, 100);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    Connection connection = fixture.closing(backend.dataSource(fixture).getConnection());
    for (HeldBranch held :
        HeldBranches.of(backend.barrier()).olderThan(connection, Duration.ZERO, null, 10)) {
      fixture.report(
          held.tx().value(), held.branch(), held.epoch(), held.startedAt(), held.result());
    }
    connection.setAutoCommit(false);
    for (String tx : List.of("held", "confirmed", "cancelled", "empty", "refused")) {
      for (Phase phase : Phase.values()) {
        fixture.report(tx, phase, probe(connection, ref(tx, phase, 42, STARTED)));
      }
    }
    fixture.report("older epoch", probe(connection, ref("held", Phase.CONFIRM, 41, STARTED)));
    for (Instant started : List.of(COLLECTED.minusSeconds(1), COLLECTED.plusSeconds(1))) {
      fixture.report("started", started, probe(connection, ref("new", Phase.TRY, 42, started)));
    }
  }

  /** Returns the barrier's decision on a call, and leaves the tables unchanged. */
  private BarrierResult<String> probe(Connection connection, BranchRef ref) throws SQLException {
    Codec<String> text = Codec.string();
    var result = backend.barrier().run(connection, ref, text::encode, text::decode, c -> "new");
    connection.rollback();
    return result;
  }
}
