package io.quorate.tcc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills coordinator processes with SIGKILL during transfers between two databases. {@code
 * -Dquorate.tcc.kills=N} sets the number of kills.
 */
@Tag("long")
class KillTest {
  private static final int KILLS = Integer.getInteger("quorate.tcc.kills", 24);
  private static final long MONEY = 10_000;

  private final Map<String, String> reported = new TreeMap<>();

  @TempDir private Path directory;

  @Test
  @Timeout(3600)
  void repeated_kills_lose_no_money_and_leave_no_reservations() throws Exception {
    String urlA = PostgresBanks.newDatabase();
    String urlB = PostgresBanks.newDatabase();
    Bank a = PostgresBanks.at("bank-a", urlA, "read committed").create();
    Bank b = PostgresBanks.at("bank-b", urlB, "read committed").create();
    for (int i = 0; i < TransferProcess.ACCOUNTS; i++) {
      a.with(TransferProcess.account(i), MONEY);
      b.with(TransferProcess.account(i), MONEY);
    }
    Random random = new Random(4711);
    for (int round = 0; round < KILLS; round++) {
      runAndKill(round, 1 + random.nextInt(120), directory.toString(), urlA, urlB);
    }

    try (var log = FileTransactionLog.open(directory);
        var tcc =
            TccCoordinator.open(
                log, TransferProcess.config(true), a.participant(), b.participant())) {
      await()
          .pollInterval(Duration.ofMillis(10))
          .atMost(Duration.ofMinutes(5))
          .until(
              () -> tcc.operator().unfinished(1).isEmpty() && a.undecided() + b.undecided() == 0);
      assertThat(a.held() + b.held()).as("reserved balance").isZero();
      assertThat(a.free() + b.free())
          .as("total balance")
          .isEqualTo(2 * TransferProcess.ACCOUNTS * MONEY);
      assertThat(tcc.operator().parked(1)).isEmpty();
      int done = 0;
      for (Map.Entry<String, String> each : reported.entrySet()) {
        TxId id = new TxId(each.getKey());
        boolean isDone = each.getValue().equals("DONE");
        done += isDone ? 1 : 0;
        assertThat(a.state(id.value()) == 2 && b.state(id.value()) == 2)
            .as("%s was reported as %s", id, each.getValue())
            .isEqualTo(isDone);
        assertThat(tcc.outcome(id).stream().allMatch(known -> known instanceof Outcome.Done))
            .as("logged outcome of %s, which was reported as %s", id, each.getValue())
            .isEqualTo(isDone || tcc.outcome(id).isEmpty());
      }
      System.out.printf(
          "%d coordinators killed, %d transfers told, %d of them done%n",
          KILLS, reported.size(), done);
    }
  }

  /**
   * Starts a coordinator process, and kills it after it has reported {@code transfers} outcomes.
   */
  private void runAndKill(int round, int transfers, String directory, String urlA, String urlB)
      throws Exception {
    StringBuilder unexpectedOutput = new StringBuilder();
    int outcomes = 0;
    try (ChildProcess process =
        Command.java(TransferProcess.class, Command.SHORT_LIVED, "-Xmx256m")
            .with(directory, urlA, urlB, round)
            .start()) {
      for (var next = process.readLine(); next.isPresent(); next = process.readLine()) {
        String line = next.orElseThrow();
        if (line.matches("(DONE|UNDONE) \\S+\\.")) {
          String[] words = line.substring(0, line.length() - 1).split(" ");
          reported.put(words[1], words[0]);
          if (++outcomes == transfers) {
            process.kill();
          }
        } else if (outcomes < transfers) {
          unexpectedOutput.append(line).append('\n');
        }
      }
    }
    assertThat(outcomes)
        .as("round %d: %s", round, unexpectedOutput)
        .isGreaterThanOrEqualTo(transfers);
  }
}
