import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Instant;
import org.h2.jdbcx.JdbcDataSource;

/** A stock service. Calls arrive twice, in the wrong order and from an old coordinator. */
public class HoldStock {
  /** A coordinator sends the same start time with every call of a transaction. */
  private static final Instant STARTED = Instant.now();

  static final JdbcDataSource database = new JdbcDataSource();
  static final Barrier barrier = Barrier.h2();

  /** The whole service: takes a lamp for an order, or puts it back. */
  static Verdict handle(BranchRef ref) {
    SqlChanges work =
        switch (ref.phase()) {
          case TRY ->
              SqlChanges.change("update stock set free = free - 1 where item = 'lamp' and free > 0")
                  .orRefuse("sold out");
          case CONFIRM -> SqlChanges.none();
          case CANCEL -> SqlChanges.change("update stock set free = free + 1 where item = 'lamp'");
        };
    // One transaction holds the work and the barrier's row, which says that the work was done.
    return barrier.execute(database, ref, work);
  }

  public static void main(String[] args) throws Exception {
    database.setURL("jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1");
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      barrier.createTable(connection);
      statement.execute("create table stock (item varchar(20) primary key, free int)");
      statement.execute("insert into stock values ('lamp', 5)");

      System.out.println("The answer was lost, so the call is repeated:");
      call(statement, "order/7", Phase.TRY, 1);
      call(statement, "order/7", Phase.TRY, 1);

      System.out.println("The cancel overtakes the call that it cancels:");
      call(statement, "order/8", Phase.CANCEL, 1);
      call(statement, "order/8", Phase.TRY, 1);

      System.out.println("Coordinator 2 has replaced coordinator 1, which does not know it yet:");
      call(statement, "order/9", Phase.TRY, 2);
      call(statement, "order/9", Phase.CANCEL, 1);
    }
  }

  /** What a coordinator sends. Its number, the epoch, is the fencing token. */
  static void call(Statement statement, String order, Phase phase, long epoch) throws Exception {
    var coordinator = new Epoch("shop-" + epoch, epoch);
    var ref = new BranchRef(new TxId(order), "stock", phase, 1, coordinator, STARTED);
    String answer =
        switch (handle(ref)) {
          case Verdict.Ok ok -> "done";
          case Verdict.No no -> "refused: " + no.reason();
          case Verdict.Conflict conflict -> "conflict: " + conflict.fact();
          case Verdict.Unknown unknown -> "unknown: " + unknown.cause();
          case Verdict.Ongoing ongoing -> "not finished";
        };
    try (var stock = statement.executeQuery("select free from stock")) {
      stock.next();
      System.out.printf("  %-7s %-6s %d free, %s%n", order, phase, stock.getInt(1), answer);
    }
  }
}
