package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.quorate.core.tx.Outcome;
import io.quorate.harness.Postgres;
import io.quorate.twopc.jta.JtaTransactions;
import jakarta.transaction.RollbackException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.AutoSave;
import org.postgresql.xa.PGXADataSource;

/** A pool enlists PostgreSQL's XA resource behind a wrapper, and the application ignores errors. */
@Timeout(300)
class WrappedResourceTest {
  @RegisterExtension final AutoCloser opened = new AutoCloser();
  @TempDir Path directory;

  private Banks banks;
  private String url;

  @BeforeEach
  void open() throws Exception {
    PGSimpleDataSource second = Postgres.shared().newDatabase();
    banks = opened.add(new Banks(directory, Banks.CONFIG, Postgres.shared().newDatabase(), second));
    url = second.getURL();
  }

  private AgroalDataSource agroal(JtaTransactions jta, String autosave) throws SQLException {
    return opened.add(
        AgroalDataSource.from(
            new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pool ->
                    pool.maxSize(1)
                        .transactionIntegration(new NarayanaTransactionIntegration(jta, jta))
                        .connectionFactoryConfiguration(factory ->
                            factory
                                .connectionProviderClass(PGXADataSource.class)
                                .jdbcUrl(url + (url.contains("?") ? "&" : "?") + autosave)
                                .principal(new NamePrincipal("postgres"))))));
  }

  private static void fail(Connection connection) {
    assertThatThrownBy(() -> Sql.execute(connection, "update account set cents = -1"))
        .isInstanceOf(SQLException.class);
  }

  @ParameterizedTest
  @CsvSource({"NEVER,true", "NEVER,false", "ALWAYS,true", "ALWAYS,false"})
  void an_ignored_error_rolls_back_when_agroal_wraps_the_resource(
      AutoSave autosave, boolean isAlone) throws Exception {
    JtaTransactions jta = JtaTransactions.of(banks.coordinator);
    DataSource pool = agroal(jta, "autosave=" + autosave.value());

    jta.begin();
    try (Connection connection = pool.getConnection()) {
      Sql.execute(connection, "update account set cents = 110");
      fail(connection);
    }
    if (!isAlone) {
      Sql.execute(jta.dataSource(banks.atA), "update account set cents = 90");
    }
    assertThatThrownBy(jta::commit).isInstanceOf(RollbackException.class);
    assertThat(banks.cents(banks.a)).isEqualTo(100);
    assertThat(banks.cents(banks.b)).isEqualTo(100);

    jta.begin();
    Sql.execute(pool, "update account set cents = 120");
    if (!isAlone) {
      Sql.execute(jta.dataSource(banks.atA), "update account set cents = 80");
    }
    jta.commit();
    assertThat(banks.cents(banks.a)).isEqualTo(isAlone ? 100 : 80);
    assertThat(banks.cents(banks.b)).isEqualTo(120);
    try (Connection connection = pool.getConnection()) {
      assertThat(connection.unwrap(PGConnection.class).getAutosave()).isEqualTo(autosave);
    }
  }

  @Test
  void an_ignored_error_rolls_back_after_a_proxied_resource_is_enlisted_again() throws Exception {
    PGXADataSource source = new PGXADataSource();
    source.setURL(url);
    source.setUser("postgres");
    source.setAutosave(AutoSave.ALWAYS);
    XAConnection xa = source.getXAConnection();
    Connection connection = xa.getConnection();
    XAResource resource = proxy(proxy(xa.getXAResource()));

    TwoPhaseTransaction tx = banks.coordinator.begin();
    Sql.execute(tx.connection(banks.atA), "update account set cents = 90");
    tx.enlist(resource);
    assertThat(tx.delist(resource, XAResource.TMSUCCESS)).isTrue();
    assertThat(connection.unwrap(PGConnection.class).getAutosave()).isEqualTo(AutoSave.ALWAYS);
    tx.enlist(resource);
    Sql.execute(connection, "update account set cents = 110");
    fail(connection);

    assertThat(tx.commit()).isInstanceOf(Outcome.Undone.class);
    assertThat(banks.cents(banks.a)).isEqualTo(100);
    assertThat(banks.cents(banks.b)).isEqualTo(100);
    xa.close();
  }

  private static XAResource proxy(XAResource inner) {
    return (XAResource)
        Proxy.newProxyInstance(
            WrappedResourceTest.class.getClassLoader(),
            new Class<?>[] {XAResource.class},
            (proxy, method, arguments) -> {
              try {
                return method.invoke(inner, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getTargetException();
              }
            });
  }
}
