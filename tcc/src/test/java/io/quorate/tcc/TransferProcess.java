package io.quorate.tcc;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;

/**
 * A process that runs transfers between two databases until it is killed. It prints each outcome as
 * {@code DONE id.} or {@code UNDONE id.}; the final period shows that the line is complete.
 */
final class TransferProcess {
  static final int ACCOUNTS = 10;
  static final Duration LEASE = Duration.ofSeconds(3);
  private static final int CLIENTS = 8;

  private TransferProcess() {}

  static String account(int number) {
    return "account-" + number;
  }

  /** Returns the configuration. With a lease, the coordinator does not fsync before the tries. */
  static TccConfig config(boolean leased) {
    TccConfig config =
        TccConfig.defaults().withRuntime(RuntimeConfig.defaults().withOwner("transfers"));
    return leased ? config.leased(LEASE) : config;
  }

  /**
   * The arguments are the log directory, the two JDBC URLs and the round. Odd rounds use a lease.
   */
  public static void main(String[] args) throws Exception {
    Participant<Move, String> a =
        PostgresBanks.at("bank-a", args[1], "read committed").participant();
    Participant<Move, String> b =
        PostgresBanks.at("bank-b", args[2], "read committed").participant();
    int round = Integer.parseInt(args[3]);
    var log = FileTransactionLog.open(Path.of(args[0]));
    var tcc = TccCoordinator.open(log, config(round % 2 == 1), a, b);
    for (int client = 0; client < CLIENTS; client++) {
      int clientId = client;
      Thread.ofPlatform().start(() -> transfer(tcc, a, b, round, clientId));
    }
  }

  private static void transfer(
      TccCoordinator tcc,
      Participant<Move, String> a,
      Participant<Move, String> b,
      int round,
      int client) {
    Random random = new Random(round * 1000L + client);
    for (int i = 0; ; i++) {
      TxId id = new TxId("life-%d/%d/%d".formatted(round, client, i));
      long cents = 1L + random.nextInt(400);
      boolean isFromA = random.nextBoolean();
      Move out = Move.from(account(random.nextInt(ACCOUNTS)), cents);
      Move in = Move.to(account(random.nextInt(ACCOUNTS)), cents);
      try {
        Outcome<TccResults> outcome =
            tcc.run(
                id, Duration.ofSeconds(2), (isFromA ? a : b).with(out), (isFromA ? b : a).with(in));
        String outcomeName = outcome.getClass().getSimpleName().toUpperCase(java.util.Locale.ROOT);
        System.out.println(outcomeName + " " + id + ".");
      } catch (Exception failed) {
        System.out.println("FAILED " + failed);
        return;
      }
    }
  }
}
