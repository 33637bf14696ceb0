package io.quorate.spring;

import io.quorate.core.tx.TxId;
import io.quorate.spring.internal.DsTransactions;
import io.quorate.spring.internal.SpringTransactions;
import io.quorate.tcc.TccCoordinator;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Rejects TCC within a caller's transaction, also for an application's own coordinator bean. */
final class TccCallers implements BeanPostProcessor {
  private final DsTransactions dsTransactions = new DsTransactions();

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof TccCoordinator tcc) {
      tcc.checkCallersWith(this::requireNoTransaction);
    }
    return bean;
  }

  /** A read-only transaction is allowed, because it has nothing to commit. */
  private void requireNoTransaction(TxId tx) {
    if (dsTransactions.isActive()
        || (!TransactionSynchronizationManager.isCurrentTransactionReadOnly()
            && SpringTransactions.isOpen())) {
      throw new IllegalStateException(
          ("transaction %s: TCC was called within %s, and either could commit while the other rolls"
                  + " back; call TCC outside it, and make the local change a TCC participant")
              .formatted(tx, dsTransactions.isActive() ? "@DSTransactional" : "a transaction"));
    }
  }
}
