package io.quorate.compatibility;

import io.quorate.core.tx.log.TransactionLog;

/** The identity of a transaction log, and its digest at the end of XA transaction IDs. */
record LogIdentityStore(Backend backend) implements Store {
  @Override
  public void write(Fixture fixture) throws Exception {
    TransactionLog log = backend.log(fixture);
    fixture.remember("identity", log.identity());
    fixture.remember("digest", digest(fixture, log));
  }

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
