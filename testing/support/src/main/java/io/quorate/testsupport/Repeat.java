package io.quorate.testsupport;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs tests many times in this JVM. No run may fail. The system property {@code repeat.tags} is
 * the tag expression that selects the tests of each class.
 *
 * <p>Each argument is {@code CLASS=RUNS}, or {@code CLASS} for half of the runs that its speed
 * calls for: 50 if a run takes under two seconds, and otherwise 10. Standard output gets one line
 * for each class, {@code CLASS RUNS FAILED-RUNS SECONDS}. Failures and all that the tests print go
 * to standard error.
 */
public final class Repeat {
  private static final Duration FAST = Duration.ofSeconds(2);
  private static final int FAST_RUNS = 25;
  private static final int SLOW_RUNS = 5;

  private final Launcher launcher = LauncherFactory.create();
  private final String testClass;
  private Duration fastest = FAST;
  private int runs;
  private int failedRuns;

  private Repeat(String testClass) {
    this.testClass = testClass;
  }

  /** Exits with 1 if any run failed. */
  public static void main(String[] arguments) {
    PrintStream results = System.out;
    System.setOut(System.err);
    boolean failed = false;
    for (String argument : arguments) {
      List<String> parts = List.of(argument.split("="));
      var repeat = new Repeat(parts.getFirst());
      long began = System.nanoTime();
      if (parts.size() == 1) {
        repeat.runBySpeed();
      } else {
        repeat.runUntil(Integer.parseInt(parts.get(1)));
      }
      long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
      results.printf(
          Locale.ROOT, "%s %d %d %d%n", repeat.testClass, repeat.runs, repeat.failedRuns, seconds);
      failed |= repeat.failedRuns > 0;
    }
    System.exit(failed ? 1 : 0);
  }

  /** The fastest run counts, because the first one also loads classes and starts servers. */
  private void runBySpeed() {
    runUntil(SLOW_RUNS);
    if (fastest.compareTo(FAST) < 0) {
      runUntil(FAST_RUNS);
    }
  }

  private void runUntil(int totalRuns) {
    while (runs < totalRuns) {
      runs++;
      long began = System.nanoTime();
      TestExecutionSummary summary = runOnce();
      Duration took = Duration.ofNanos(System.nanoTime() - began);
      fastest = took.compareTo(fastest) < 0 ? took : fastest;
      if (summary.getTotalFailureCount() > 0 || summary.getTestsSucceededCount() == 0) {
        failedRuns++;
        System.err.printf(
            "FAILED: %s, run %d, in which %d tests passed%n",
            testClass, runs, summary.getTestsSucceededCount());
        summary.printFailuresTo(new PrintWriter(System.err, true, StandardCharsets.UTF_8), 40);
      }
    }
  }

  private TestExecutionSummary runOnce() {
    var listener = new SummaryGeneratingListener();
    launcher.execute(
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClass(testClass))
            .filters(TagFilter.includeTags(System.getProperty("repeat.tags", "repeat")))
            .build(),
        listener);
    return listener.getSummary();
  }
}
