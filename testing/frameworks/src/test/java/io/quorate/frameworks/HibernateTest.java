package io.quorate.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;
import java.sql.SQLException;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.jpa.HibernatePersistenceConfiguration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The barrier in a transaction of plain Hibernate, which writes its entities at the commit. */
@Tag("extended")
final class HibernateTest extends FrameworkContract {
  @AutoClose private final HikariDataSource pool = new HikariDataSource();
  @AutoClose private final SessionFactory sessions;

  @Entity(name = "product")
  static class Product {
    @Id String item = "";
    @Version long version;
    int stock;
  }

  HibernateTest() throws SQLException {
    pool.setDataSource(database);
    sessions =
        new HibernatePersistenceConfiguration("store")
            .managedClass(Product.class)
            .property("jakarta.persistence.nonJtaDataSource", pool)
            .createEntityManagerFactory();
  }

  @Override
  Verdict change(BranchRef ref, int amount, Runnable last) {
    return once(
        ref,
        session -> {
          session.find(Product.class, "lamp").stock += amount;
          last.run();
          return new byte[0];
        });
  }

  private Verdict once(BranchRef ref, Function<Session, byte[]> work) {
    // #region barrier-on-hibernate
    try (Session session = sessions.openSession()) {
      return barrier.executeIn(
          pool,
          task -> session.inTransaction(transaction -> session.doWork(task::accept)),
          ref,
          connection -> work.apply(session));
    }
    // #endregion
  }

  @Test
  void one_connection_is_enough() {
    pool.getHikariConfigMXBean().setMaximumPoolSize(1);
    pool.getHikariPoolMXBean().softEvictConnections();

    assertThat(call(TRY)).isInstanceOf(Verdict.Ok.class);
    assertThat(stock()).isEqualTo(99);
  }
}
