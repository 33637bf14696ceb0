package io.quorate.benchmarks.failover;

import io.quorate.benchmarks.kit.Banks;
import io.quorate.benchmarks.kit.Database;
import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.run.PostgresServer;
import io.quorate.harness.ProcessGroup;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Repeatedly kills the leader under load, measures recovery, and checks the transactions' outcomes.
 */
public final class FailoverRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 2;
  private static final int TRANSFERS_BETWEEN_KILLS = 200;
  private static final String DONE = "Done";
  private static final String UNDONE = "Undone";

  private final ProcessGroup processes;
  private final PostgresServer server;
  private final Path work;
  private final PrintStream progress;

  private final Map<String, String> reportedOutcomes = new TreeMap<>();
  private int leader;

  /**
   * @param work the directory for the nodes' Raft logs and log output
   * @param progress receives a line for each kill
   */
  public FailoverRun(
      ProcessGroup processes, PostgresServer server, Path work, PrintStream progress) {
    this.processes = processes;
    this.server = server;
    this.work = work;
    this.progress = progress;
  }

  /** Runs the benchmark, killing the leader {@code kills} times. */
  public FailoverReport run(int kills, Machine machine, Instant date)
      throws IOException, InterruptedException, SQLException {
    Database first = server.create("first_bank");
    Database second = server.create("second_bank");
    Banks banks = new Banks(first.url(), second.url(), first.user());
    banks.prepare();
    List<FailoverReport.Kill> measured = new ArrayList<>();
    try (BankInspector inspector = new BankInspector(banks);
        Group group = new Group(processes, WorkDirectory.emptied(work.resolve("group")), banks)) {
      inspector.prepare();
      for (int kill = 1; kill <= kills; kill++) {
        awaitTransfers(group);
        measured.add(kill(group, inspector));
        progress.printf("kill %d of %d: %s%n", kill, kills, measured.getLast());
      }
      awaitTransfers(group);
      group.drain();
      int stuck = awaitDrained(group, inspector);
      return report(machine, date, measured, inspector, stuck);
    }
  }

  /** Polls for the next output line, and records the new leader or the outcome that it reports. */
  private Group.@Nullable Line pollOutput(Group group) throws InterruptedException {
    Group.Line line = group.output().poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
    if (line != null && line.text().equals(Member.OPEN)) {
      leader = line.node();
    }
    if (line != null && line.text().startsWith(Member.OUTCOME)) {
      String[] words = line.text().split(" ");
      reportedOutcomes.put(words[1], words[2]);
    }
    return line;
  }

  private static long deadline() {
    return System.nanoTime() + TIMEOUT.toNanos();
  }

  private static void requireBefore(long deadline, String what) {
    if (System.nanoTime() - deadline > 0) {
      throw new IllegalStateException(what + " within " + TIMEOUT);
    }
  }

  /** Lets the leader do some work, so that transfers are in progress when it is killed. */
  private void awaitTransfers(Group group) throws InterruptedException {
    long deadline = deadline();
    for (int done = 0; done < TRANSFERS_BETWEEN_KILLS; ) {
      Group.Line line = pollOutput(group);
      done += line != null && line.text().endsWith(DONE) ? 1 : 0;
      requireBefore(
          deadline, "fewer than %d transfers completed".formatted(TRANSFERS_BETWEEN_KILLS));
    }
  }

  /**
   * Kills the leader, times the stages of the failover, and restarts the killed node. In the loop,
   * a time of 0 means that the stage has not been reached yet.
   */
  private FailoverReport.Kill kill(Group group, BankInspector inspector)
      throws IOException, InterruptedException, SQLException {
    int dead = leader;
    long killedAt = System.nanoTime();
    group.kill(dead);
    Set<String> inDoubt = inspector.prepared();
    double open = 0;
    double firstTransfer = 0;
    double firstDecision = inDoubt.isEmpty() ? millis(killedAt, System.nanoTime()) : 0;
    double allDecided = firstDecision;
    long deadline = deadline();
    while (open == 0 || firstTransfer == 0 || allDecided == 0) {
      Group.Line line = pollOutput(group);
      if (line != null && line.node() != dead) {
        double at = millis(killedAt, line.atNanos());
        open = open == 0 && line.text().equals(Member.OPEN) ? at : open;
        firstTransfer =
            open > 0 && firstTransfer == 0 && line.text().endsWith(DONE) ? at : firstTransfer;
      }
      if (allDecided == 0) {
        Set<String> left = new HashSet<>(inspector.prepared());
        left.retainAll(inDoubt);
        double now = millis(killedAt, System.nanoTime());
        firstDecision = firstDecision == 0 && left.size() < inDoubt.size() ? now : firstDecision;
        allDecided = left.isEmpty() ? now : 0;
      }
      requireBefore(deadline, "no new coordinator completed the failover");
    }
    group.start(dead);
    return new FailoverReport.Kill(inDoubt.size(), open, firstDecision, allDecided, firstTransfer);
  }

  private static double millis(long from, long to) {
    return (to - from) / 1e6;
  }

  /**
   * Waits until all transfers have finished or the timeout expires, and returns the number of
   * branches that are still prepared.
   */
  private int awaitDrained(Group group, BankInspector inspector)
      throws InterruptedException, SQLException {
    long deadline = deadline();
    boolean drained = false;
    while (!drained || !inspector.prepared().isEmpty()) {
      Group.Line line = pollOutput(group);
      drained |= line != null && line.text().equals(Member.DRAINED);
      if (System.nanoTime() - deadline > 0) {
        break;
      }
    }
    return inspector.prepared().size();
  }

  private FailoverReport report(
      Machine machine,
      Instant date,
      List<FailoverReport.Kill> kills,
      BankInspector inspector,
      int stuck)
      throws SQLException {
    Set<String> first = inspector.committedInFirst();
    Set<String> second = inspector.committedInSecond();
    List<String> wrong = new ArrayList<>();
    Map<String, Long> outcomes = new TreeMap<>();
    reportedOutcomes.forEach((tx, outcome) -> {
      outcomes.merge(outcome, 1L, Long::sum);
      boolean isCommitted = first.contains(tx) || second.contains(tx);
      if ((outcome.equals(DONE) && !isCommitted) || (outcome.equals(UNDONE) && isCommitted)) {
        wrong.add("%s: reported as %s, which contradicts the databases".formatted(tx, outcome));
      }
    });
    Set<String> either = new HashSet<>(first);
    either.addAll(second);
    for (String tx : either) {
      if (!first.contains(tx) || !second.contains(tx)) {
        wrong.add(tx + ": committed in only one database");
      }
    }
    return new FailoverReport(
        FailoverReport.NAME,
        FailoverReport.TITLE,
        machine,
        date,
        kills,
        outcomes,
        wrong,
        stuck,
        2L * Banks.ACCOUNTS * Banks.CENTS - inspector.totalCents());
  }
}
