package io.quorate.twopc;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.postgresql.xa.PGXADataSource;

/**
 * A coordinator with two XA participants that uses only API which every release has. Its arguments
 * are {@code crash} or {@code recover}, the log directory and two JDBC URLs.
 */
final class RolledBackProcess {
  private RolledBackProcess() {}

  /** Halts between a commit decision and its delivery, or recovers the log's branches. */
  public static void main(String[] args) throws Exception {
    boolean crash = args[0].equals("crash");
    Participant a = Participant.xa("a", source(args[2]));
    Participant b = Participant.xa("b", source(args[3]));
    RuntimeConfig runtime =
        RuntimeConfig.defaults()
            .observedBy(
                event -> {
                  if (crash && event instanceof TxEvent.Decided) {
                    Runtime.getRuntime().halt(0);
                  }
                });
    try (var log = FileTransactionLog.open(Path.of(args[1]));
        var coordinator =
            TwoPhaseCoordinator.open(
                log, TwoPhaseConfig.named("bank").withRuntime(runtime), a, b)) {
      if (crash) {
        prepareUndecided(coordinator.begin().id(), args[2]);
        TwoPhaseTransaction tx = coordinator.begin();
        Sql.execute(tx.connection(a), "insert into entry values ('decided')");
        Sql.execute(tx.connection(b), "insert into entry values ('decided')");
        throw new IllegalStateException("not halted: " + tx.commit());
      }
      while (!coordinator.operator().unfinished(1).isEmpty()
          || coordinator.inDoubt().branches().stream()
              .anyMatch(branch -> branch.fate() != InDoubt.Fate.FOREIGN)) {
        LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
      }
    }
  }

  private static void prepareUndecided(TxId tx, String url) throws SQLException, XAException {
    XAConnection session = source(url).getXAConnection();
    XAResource resource = session.getXAResource();
    Xid xid = new BranchId(tx, "a").xid();
    resource.start(xid, XAResource.TMNOFLAGS);
    Sql.execute(session.getConnection(), "insert into entry values ('undecided')");
    resource.end(xid, XAResource.TMSUCCESS);
    resource.prepare(xid);
    session.close();
  }

  static PGXADataSource source(String url) {
    PGXADataSource source = new PGXADataSource();
    source.setURL(url);
    source.setUser("postgres");
    return source;
  }
}
