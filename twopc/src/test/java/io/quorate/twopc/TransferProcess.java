package io.quorate.twopc;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import java.nio.file.Path;
import java.sql.SQLException;

/**
 * A process that runs transfers until it is killed, and prints the outcome of each. Its arguments
 * are the log directory, the two JDBC URLs and the value of {@code answerEarly}.
 */
final class TransferProcess {
  private static final int THREADS = 4;

  private TransferProcess() {}

  /** Starts the transfer threads, which never stop. */
  public static void main(String[] args) throws Exception {
    Participant a = Transfers.participant("a", Transfers.connect(args[1]));
    Participant b = Transfers.participant("b", Transfers.connect(args[2]));
    TwoPhaseConfig config = Transfers.CONFIG.withAnswerEarly(Boolean.parseBoolean(args[3]));
    var coordinator =
        TwoPhaseCoordinator.open(FileTransactionLog.open(Path.of(args[0])), config, a, b);
    Transfers transfers = new Transfers(coordinator, a, b);
    for (int i = 0; i < THREADS; i++) {
      Thread.ofPlatform().start(() -> run(transfers));
    }
  }

  @SuppressWarnings("InfiniteLoopStatement") // Until it is killed.
  private static void run(Transfers transfers) {
    while (true) {
      try {
        Outcome<TxId> outcome = transfers.move();
        switch (outcome) {
          case Outcome.Done<TxId> done -> System.out.println("done " + done.id());
          case Outcome.Undone<TxId> undone -> System.out.println("undone " + undone.id());
          default -> System.out.println("open " + outcome.id());
        }
      } catch (SQLException refused) {
        System.out.println("failed " + refused.getMessage());
      }
    }
  }
}
