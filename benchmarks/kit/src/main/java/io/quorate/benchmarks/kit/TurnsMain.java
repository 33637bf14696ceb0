package io.quorate.benchmarks.kit;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A measured process that takes turns with another one. It warms up, says {@value #READY}, and
 * answers each line of standard input, which names a {@link Load}, with a sample as {@link
 * ForkMain} does. It ends with its input.
 */
public final class TurnsMain {
  /** The line after the warm-up. */
  public static final String READY = "ready";

  private TurnsMain() {}

  /** Takes the arguments of a {@link ForkSpec} that measures. */
  public static void main(String[] arguments) {
    PrintStream parent = System.out;
    System.setOut(System.err);
    try {
      run(ForkSpec.parse(List.of(arguments)), parent);
    } catch (Throwable failed) {
      failed.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  private static void run(ForkSpec spec, PrintStream parent) throws Exception {
    ForkSpec.Measure measure = (ForkSpec.Measure) spec.task();
    try (Subject subject = ForkMain.open(spec);
        BufferedReader orders =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      LoadGenerator generator = new LoadGenerator(subject, spec.database(), ForkMain.GRACE);
      generator.warmUpUntilCompiled(measure.warming(), measure.firstWarmup());
      parent.println(READY);
      for (String load = orders.readLine(); load != null; load = orders.readLine()) {
        Sample sample = generator.measure(Load.parse(load), measure.warmup(), measure.measured());
        // Raft followers must not catch up during the other process's turn.
        generator.requireAllApplied();
        parent.println(ForkMain.SAMPLE + sample.encoded());
      }
    }
  }
}
