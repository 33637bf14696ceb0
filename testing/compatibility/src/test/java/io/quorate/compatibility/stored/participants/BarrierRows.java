package io.quorate.compatibility.stored.participants;

import static io.quorate.compatibility.stored.Readers.digest;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.HeldBranch;
import io.quorate.core.tx.barrier.HeldBranches;
import io.quorate.core.tx.barrier.SqlWork;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;

/** A barrier table with three rows in each state, one for a call of each phase. */
public final class BarrierRows {
  private static final List<String> STATES =
      List.of("tried", "confirmed", "cancelled", "cancelled-before", "refused");

  private static final String REASON = "sold out";

  private BarrierRows() {}

  private static BranchRef ref(String tx, Phase phase, long epoch, Instant began) {
    return new BranchRef(new TxId(tx), "stock", phase, 1, new Epoch("released", epoch), began);
  }

  /** Reports the verdict of each row for each phase, for an old epoch, and for a collected row. */
  public static void read(DataSource source, Barrier barrier, Fixture fixture) throws Exception {
    // All rows of a store have one start time, and a call must repeat it to be their transaction's.
    Instant began = Instant.now();
    try (Connection connection = source.getConnection()) {
      for (HeldBranch held :
          HeldBranches.of(barrier).olderThan(connection, Duration.ofNanos(1000), null, 100)) {
        began = held.startedAt();
        fixture.report(
            "held: %s %s since %s by %d, %s"
                .formatted(
                    held.tx(),
                    held.branch(),
                    held.startedAt(),
                    held.epoch(),
                    digest(held.result())));
      }
    }
    for (String state : STATES) {
      for (Phase asked : Phase.values()) {
        String tx = state + '/' + asked;
        SqlWork<byte[]> work = connection -> "ran now".getBytes(StandardCharsets.UTF_8);
        for (long epoch : new long[] {4, 6, 6}) {
          Verdict verdict = barrier.execute(source, ref(tx, asked, epoch, began), work);
          fixture.report("%s by epoch %d: %s".formatted(tx, epoch, describe(verdict)));
        }
      }
    }
    Instant old = began.minus(Duration.ofDays(100_000));
    Verdict late =
        barrier.execute(source, ref("forgotten", Phase.TRY, 6, old), connection -> new byte[1]);
    fixture.report("what the mark has passed: " + describe(late));
  }

  /** Describes only the stored parts of a verdict, because the wording of a reason may change. */
  static String describe(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Ok ok -> "ok " + new String(ok.result(), StandardCharsets.UTF_8);
      case Verdict.No no -> no.reason().equals(REASON) ? "no, " + REASON : "no";
      case Verdict.Conflict conflict -> "conflict";
      case Verdict.Unknown unknown -> "unknown";
      case Verdict.Ongoing ongoing -> "ongoing";
    };
  }
}
