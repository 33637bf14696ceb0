package io.quorate.frameworks;

import io.micronaut.context.ApplicationContext;
import io.micronaut.data.annotation.Id;
import io.micronaut.data.annotation.MappedEntity;
import io.micronaut.data.annotation.Version;
import io.micronaut.data.connection.annotation.Connectable;
import io.micronaut.data.connection.jdbc.advice.DelegatingDataSource;
import io.micronaut.data.jdbc.annotation.JdbcRepository;
import io.micronaut.data.model.query.builder.sql.Dialect;
import io.micronaut.data.repository.CrudRepository;
import io.micronaut.transaction.TransactionOperations;
import io.micronaut.transaction.annotation.Transactional;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlWork;
import io.quorate.harness.Postgres;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The barrier in a transaction of Micronaut Data JDBC. */
@Tag("extended")
final class MicronautTest extends FrameworkContract {
  @AutoClose
  private final ApplicationContext context =
      ApplicationContext.run(
          Map.of(
              "datasources.default.url",
              database.getURL(),
              "datasources.default.username",
              Postgres.USER,
              "datasources.default.driver-class-name",
              "org.postgresql.Driver"));

  private final Products products = context.getBean(Products.class);
  private final Branches branches = context.getBean(Branches.class);

  @MappedEntity("product")
  record Product(@Id String item, @Version Long version, int stock) {}

  @JdbcRepository(dialect = Dialect.POSTGRES)
  interface Products extends CrudRepository<Product, String> {}

  @Singleton
  record Branches(DataSource dataSource, TransactionOperations<Connection> transactions) {
    Verdict once(Barrier barrier, BranchRef ref, SqlWork<byte[]> work) {
      // #region barrier-on-micronaut
      DataSource pool = DelegatingDataSource.unwrapDataSource(dataSource);
      return barrier.executeIn(
          pool,
          task ->
              transactions.executeWrite(status -> {
                task.accept(status.getConnection());
                return null;
              }),
          ref,
          work);
      // #endregion
    }
  }

  @Singleton
  static class Scopes {
    @Transactional
    void transactional(Runnable call) {
      call.run();
    }

    @Connectable
    void connectable(Runnable call) {
      call.run();
    }
  }

  MicronautTest() throws SQLException {}

  @Override
  Verdict change(BranchRef ref, int amount, Runnable last) {
    return branches.once(
        barrier,
        ref,
        connection -> {
          Product lamp = products.findById("lamp").orElseThrow();
          products.update(new Product(lamp.item(), lamp.version(), lamp.stock() + amount));
          last.run();
          return new byte[0];
        });
  }

  @Test
  void a_call_within_a_transactional_method_is_rejected() {
    assertRejectedWithin(context.getBean(Scopes.class)::transactional);
  }

  @Test
  void a_call_within_a_connectable_method_is_rejected() {
    assertRejectedWithin(context.getBean(Scopes.class)::connectable);
  }
}
