package io.quorate.testkit.log;

/** The transaction log contract on the saga simulator's log. */
final class SagaSimTransactionLogTest extends ScaledLogContract {
  @Override
  protected LogHome newHome() {
    return new SagaSimHome();
  }
}
