package io.quorate.benchmarks.peers.narayana;

import com.arjuna.ats.jta.common.jtaPropertyManager;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.exceptionsorter.MySQLExceptionSorter;
import io.agroal.api.exceptionsorter.PostgreSQLExceptionSorter;
import io.agroal.api.security.NamePrincipal;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.quorate.benchmarks.kit.Banks;
import io.quorate.benchmarks.kit.SubjectContext;
import io.quorate.benchmarks.kit.TransferSubject;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** Narayana over two databases with Agroal connection pools, the combination that Quarkus uses. */
public final class NarayanaTransfers implements TransferSubject {
  private static final Duration ACQUISITION_TIMEOUT = Duration.ofSeconds(30);

  private final TransactionManager transactions;
  private final Recovery recovery;
  private final AgroalDataSource first;
  private final AgroalDataSource second;

  public NarayanaTransfers(SubjectContext context) throws Exception {
    Settings.apply(context);
    Banks banks = Banks.open(context);
    transactions = com.arjuna.ats.jta.TransactionManager.transactionManager();
    recovery = new Recovery();
    first = pool("first", banks, banks.first(), context);
    second = pool("second", banks, banks.second(), context);
    recovery.start();
  }

  private AgroalDataSource pool(String name, Banks banks, String url, SubjectContext context)
      throws SQLException {
    NarayanaTransactionIntegration integration =
        new NarayanaTransactionIntegration(
            transactions,
            jtaPropertyManager.getJTAEnvironmentBean().getTransactionSynchronizationRegistry(),
            name,
            /* connectable= */ false,
            recovery);
    Class<?> driver = banks.xa(url).getClass();
    return AgroalDataSource.from(
        new AgroalDataSourceConfigurationSupplier()
            .connectionPoolConfiguration(pool ->
                pool.minSize(1)
                    .maxSize(context.connectionsMax())
                    .acquisitionTimeout(ACQUISITION_TIMEOUT)
                    .exceptionSorter(
                        url.startsWith("jdbc:postgresql:")
                            ? new PostgreSQLExceptionSorter()
                            : new MySQLExceptionSorter())
                    .transactionIntegration(integration)
                    .connectionFactoryConfiguration(connections ->
                        connections
                            .connectionProviderClass(driver)
                            .jdbcUrl(url)
                            .principal(new NamePrincipal(banks.user())))));
  }

  @Override
  public void transact(Work work) throws Exception {
    transactions.begin();
    try (Connection a = first.getConnection();
        Connection b = second.getConnection()) {
      work.in(a, b);
    } catch (SQLException | RuntimeException failed) {
      transactions.rollback();
      throw failed;
    }
    transactions.commit();
  }

  @Override
  public void close() {
    // The shutdown order is up to the application. The safety report documents this one.
    first.close();
    second.close();
    recovery.stop();
  }
}
