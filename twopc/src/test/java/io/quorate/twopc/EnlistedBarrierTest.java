package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.harness.Postgres;
import io.quorate.twopc.jta.JtaTransactions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.xa.PGXADataSource;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The barrier on an Agroal pool whose connections join JTA transactions. */
@Timeout(300)
class EnlistedBarrierTest {
  @RegisterExtension final AutoCloser opened = new AutoCloser();
  private final Barrier barrier = Barrier.postgres();

  private DataSource agroal(JtaTransactions jta, String url) throws SQLException {
    return opened.add(
        AgroalDataSource.from(
            new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pool ->
                    pool.maxSize(1)
                        .transactionIntegration(new NarayanaTransactionIntegration(jta, jta))
                        .connectionFactoryConfiguration(factory ->
                            factory
                                .connectionProviderClass(PGXADataSource.class)
                                .jdbcUrl(url)
                                .principal(new NamePrincipal("postgres"))))));
  }

  private static BranchRef ref(String tx) {
    return new BranchRef(new TxId(tx), "debit", Phase.TRY, 1, new Epoch("test", 1), Instant.EPOCH);
  }

  @Test
  void only_a_plain_call_inside_a_transaction_is_refused(@TempDir Path directory) throws Exception {
    PGSimpleDataSource database = Postgres.shared().newDatabase();
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    Banks banks =
        opened.add(new Banks(directory, Banks.CONFIG, Postgres.shared().newDatabase(), database));
    JtaTransactions jta = JtaTransactions.of(banks.coordinator);
    TransactionTemplate transaction = new TransactionTemplate(new JtaTransactionManager(jta, jta));
    DataSource pool = agroal(jta, database.getURL());

    assertThat(barrier.execute(pool, ref("outside"), on -> new byte[0]))
        .isInstanceOf(Verdict.Ok.class);
    assertThat(
            barrier.execute(
                pool,
                task -> transaction.executeWithoutResult(tx -> task.run()),
                ref("overload"),
                on -> new byte[0]))
        .isInstanceOf(Verdict.Ok.class);
    for (int call = 0; call < 2; call++) {
      jta.begin();
      try {
        assertThatIllegalStateException()
            .isThrownBy(() -> barrier.execute(pool, ref("inside"), on -> new byte[0]))
            .withMessageContaining("execute(dataSource, transactions, ref, work)");
      } finally {
        jta.rollback();
      }
    }

    assertThat(Sql.texts(database, "select tx from tx_barrier"))
        .containsExactlyInAnyOrder("outside", "overload");
  }
}
