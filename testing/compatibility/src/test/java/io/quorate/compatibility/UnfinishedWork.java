package io.quorate.compatibility;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import java.time.Instant;
import org.postgresql.ds.PGSimpleDataSource;

/** Calls a barrier for three branches whose work has committed and then failed, one per phase. */
final class UnfinishedWork {
  private UnfinishedWork() {}

  static BranchRef ref(Phase unfinished, Phase phase) {
    return new BranchRef(
        new TxId(unfinished.name()), "pay", phase, 1, new Epoch("shop", 1), Instant.EPOCH);
  }

  /** Takes the URL of a PostgreSQL database, and prints how each call ends. */
  public static void main(String[] arguments) {
    var database = new PGSimpleDataSource();
    database.setURL(arguments[0]);
    for (Phase unfinished : Phase.values()) {
      for (Phase phase : Phase.values()) {
        try {
          System.out.println(
              Barrier.postgres()
                  .execute(database, ref(unfinished, phase), connection -> new byte[0]));
        } catch (IllegalStateException unknownState) {
          System.out.println(unknownState.getMessage());
        }
      }
    }
  }
}
