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

/** Kills one leader after the other, under load, and looks what becomes of the transactions. */
public final class FailoverRun {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 2;
  private static final int TRANSFERS_BETWEEN = 200;
  private static final String DONE = "Done";
  private static final String UNDONE = "Undone";

  private final ProcessGroup processes;
  private final PostgresServer server;
  private final Path work;
  private final PrintStream progress;

  private final Map<String, String> told = new TreeMap<>();
  private int leader;

  /**
   * @param work for the logs of the group, and for what its processes say
   * @param progress gets a line for each kill
   */
  public FailoverRun(
      ProcessGroup processes, PostgresServer server, Path work, PrintStream progress) {
    this.processes = processes;
    this.server = server;
    this.work = work;
    this.progress = progress;
  }

  /** Runs, with so many kills. */
  public FailoverReport run(int kills, Machine machine, Instant date)
      throws IOException, InterruptedException, SQLException {
    Database first = server.create("first_bank");
    Database second = server.create("second_bank");
    Banks banks = new Banks(first.url(), second.url(), first.user());
    banks.prepare();
    List<FailoverReport.Kill> measured = new ArrayList<>();
    try (Books books = new Books(banks);
        Group group = new Group(processes, WorkDirectory.emptied(work.resolve("group")), banks)) {
      books.prepare();
      for (int kill = 1; kill <= kills; kill++) {
        awaitTransfers(group);
        measured.add(kill(group, books));
        progress.printf("kill %d of %d: %s%n", kill, kills, measured.getLast());
      }
      awaitTransfers(group);
      group.rest();
      int stuck = settle(group, books);
      return report(machine, date, measured, books, stuck);
    }
  }

  /** Hears the next line, if there is one soon. */
  private Group.@Nullable Line hear(Group group) throws InterruptedException {
    Group.Line line = group.said().poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
    if (line != null && line.text().equals(Member.OPEN)) {
      leader = line.node();
    }
    if (line != null && line.text().startsWith(Member.TOLD)) {
      String[] words = line.text().split(" ");
      told.put(words[1], words[2]);
    }
    return line;
  }

  private static long deadline() {
    return System.nanoTime() + PATIENCE.toNanos();
  }

  private static void requireBefore(long deadline, String what) {
    if (System.nanoTime() - deadline > 0) {
      throw new IllegalStateException(what + " within " + PATIENCE);
    }
  }

  /** Lets the leader do some work, so that transfers are in progress when it is killed. */
  private void awaitTransfers(Group group) throws InterruptedException {
    long deadline = deadline();
    for (int done = 0; done < TRANSFERS_BETWEEN; ) {
      Group.Line line = hear(group);
      done += line != null && line.text().endsWith(DONE) ? 1 : 0;
      requireBefore(deadline, "fewer than %d transfers done".formatted(TRANSFERS_BETWEEN));
    }
  }

  private FailoverReport.Kill kill(Group group, Books books)
      throws IOException, InterruptedException, SQLException {
    int dead = leader;
    long killedAt = System.nanoTime();
    group.kill(dead);
    Set<String> doubt = books.prepared();
    double open = 0;
    double firstTold = 0;
    double firstDecision = doubt.isEmpty() ? millis(killedAt, System.nanoTime()) : 0;
    double allDecided = firstDecision;
    long deadline = deadline();
    while (open == 0 || firstTold == 0 || allDecided == 0) {
      Group.Line line = hear(group);
      if (line != null && line.node() != dead) {
        double at = millis(killedAt, line.atNanos());
        open = open == 0 && line.text().equals(Member.OPEN) ? at : open;
        firstTold = open > 0 && firstTold == 0 && line.text().endsWith(DONE) ? at : firstTold;
      }
      if (allDecided == 0) {
        Set<String> left = new HashSet<>(books.prepared());
        left.retainAll(doubt);
        double now = millis(killedAt, System.nanoTime());
        firstDecision = firstDecision == 0 && left.size() < doubt.size() ? now : firstDecision;
        allDecided = left.isEmpty() ? now : 0;
      }
      requireBefore(deadline, "no other coordinator has finished the work");
    }
    group.start(dead);
    return new FailoverReport.Kill(doubt.size(), open, firstDecision, allDecided, firstTold);
  }

  private static double millis(long from, long to) {
    return (to - from) / 1e6;
  }

  /** Waits until nothing is under way; says how many branches stay all the same. */
  private int settle(Group group, Books books) throws InterruptedException, SQLException {
    long deadline = deadline();
    boolean resting = false;
    while (!resting || !books.prepared().isEmpty()) {
      Group.Line line = hear(group);
      resting |= line != null && line.text().equals(Member.RESTING);
      if (System.nanoTime() - deadline > 0) {
        break;
      }
    }
    return books.prepared().size();
  }

  private FailoverReport report(
      Machine machine, Instant date, List<FailoverReport.Kill> kills, Books books, int stuck)
      throws SQLException {
    Set<String> first = books.movedFirst();
    Set<String> second = books.movedSecond();
    List<String> wrong = new ArrayList<>();
    Map<String, Long> outcomes = new TreeMap<>();
    told.forEach(
        (tx, outcome) -> {
          outcomes.merge(outcome, 1L, Long::sum);
          boolean isThere = first.contains(tx) || second.contains(tx);
          if ((outcome.equals(DONE) && !isThere) || (outcome.equals(UNDONE) && isThere)) {
            wrong.add("%s: told %s, and that is not so".formatted(tx, outcome));
          }
        });
    Set<String> either = new HashSet<>(first);
    either.addAll(second);
    for (String tx : either) {
      if (!first.contains(tx) || !second.contains(tx)) {
        wrong.add(tx + ": in one database only");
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
        2L * Banks.ACCOUNTS * Banks.CENTS - books.cents());
  }
}
