package io.quorate.testkit.log;

/** The saga simulator's log keeps the contract of every log. */
final class SagaSimTransactionLogTest extends TransactionLogContract {
  @Override
  protected LogHome newHome() {
    return new SagaSimHome();
  }
}
