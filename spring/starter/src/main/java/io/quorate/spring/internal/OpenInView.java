package io.quorate.spring.internal;

import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Releases the connection that open-in-view holds after a request's first query. Requests that wait
 * for their sagas could otherwise hold the whole pool, while the steps wait for a connection.
 */
public final class OpenInView {
  private static final boolean HAS_HIBERNATE =
      Stream.of("org.springframework.orm.jpa.EntityManagerHolder", "org.hibernate.Session")
          .allMatch(name -> ClassUtils.isPresent(name, OpenInView.class.getClassLoader()));

  private OpenInView() {}

  /**
   * Releases an idle connection. The session stays open, and borrows another for its next query.
   */
  public static void releaseConnection() {
    if (HAS_HIBERNATE && !TransactionSynchronizationManager.isActualTransactionActive()) {
      TransactionSynchronizationManager.getResourceMap().values().forEach(OfHibernate::release);
    }
  }

  private static final class OfHibernate {
    /**
     * Hibernate does not track the statements of {@code Session.doWork}, nor that it is running.
     */
    private static boolean isInDoWork() {
      return StackWalker.getInstance()
          .walk(
              frames ->
                  frames.anyMatch(
                      frame -> frame.getClassName().equals("org.hibernate.jdbc.WorkExecutor")));
    }

    static void release(Object resource) {
      if (resource instanceof EntityManagerHolder holder
          && holder.getEntityManager().isOpen()
          && holder.getEntityManager().getDelegate()
              instanceof SharedSessionContractImplementor session
          && !session.isTransactionInProgress()) {
        var connection = session.getJdbcCoordinator().getLogicalConnection();
        if (connection.isPhysicallyConnected()
            && !connection.getResourceRegistry().hasRegisteredResources()
            && !isInDoWork()) {
          connection.manualDisconnect();
        }
      }
    }
  }
}
