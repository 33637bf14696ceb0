package io.quorate.benchmarks.peers.atomikos;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import io.quorate.benchmarks.kit.Banks;
import io.quorate.benchmarks.kit.SubjectContext;
import io.quorate.benchmarks.kit.TransferSubject;
import java.sql.Connection;
import java.sql.SQLException;

/** Atomikos over two databases, with its own pools of XA connections. */
public final class AtomikosTransfers implements TransferSubject {
  private final AtomikosDataSourceBean first;
  private final AtomikosDataSourceBean second;
  private final UserTransactionManager transactions;

  public AtomikosTransfers(SubjectContext context) throws Exception {
    Settings.apply(context);
    Banks banks = Banks.open(context);
    first = pool("first", banks, banks.first(), context);
    second = pool("second", banks, banks.second(), context);
    transactions = Settings.start();
  }

  private static AtomikosDataSourceBean pool(
      String name, Banks banks, String url, SubjectContext context) throws SQLException {
    AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
    pool.setUniqueResourceName(name);
    pool.setXaDataSource(banks.xa(url));
    pool.setMinPoolSize(1);
    pool.setMaxPoolSize(context.connectionsMax());
    pool.setBorrowConnectionTimeout(Settings.WAIT_SECONDS);
    pool.init();
    return pool;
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
    transactions.close();
    first.close();
    second.close();
  }
}
