package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.digest;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.log.TransactionLog;

/**
 * The unique ID of a transaction log, and for the digest of that ID, with which XA transaction IDs
 * end.
 */
public record LogIdentityStore(Backend backend) implements Store {
  @Override
  public void read(Fixture fixture) throws Exception {
    TransactionLog log = backend.open(fixture, false).log();
    fixture.report("identity", log.identity());
    fixture.report("digest", digest(fixture, log));
  }

  /** An ID consists of the coordinator's name, the epoch, a counter and the digest. */
  private static String digest(Fixture fixture, TransactionLog log) throws Exception {
    var coordinator = fixture.closing(TwoPhaseStore.open(log, TwoPhaseStore.participants(fixture)));
    return coordinator.run(tx -> "empty").id().value().split("\\.")[3];
  }
}
