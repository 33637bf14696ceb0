package io.quorate.testkit.log;

import io.quorate.sagasim.log.SimLog;
import java.sql.Connection;

/** The saga simulator's log treats replicas as PostgreSQL's does. */
final class SagaSimMembershipTest extends SharedLogContract<SimLog> {
  private final SagaSimHome home = new SagaSimHome();

  @Override
  SimLog open() {
    return home.open();
  }

  @Override
  Connection beginLocal() {
    return home.database.begin();
  }

  @Override
  void expireLease() {
    home.advance(LEASE);
  }
}
