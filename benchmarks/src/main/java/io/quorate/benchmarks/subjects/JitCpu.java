package io.quorate.benchmarks.subjects;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * How long the JIT compilers in the children of this process have worked, by Linux' {@code /proc}.
 */
final class JitCpu {
  /** The kernel's clock tick, in which it counts. */
  private static final int TICKS_PER_SECOND = 100;

  /** Where a line of {@code stat} has the time in user mode, counted behind the thread's name. */
  private static final int USER_TICKS = 11;

  private static final Duration WARM_UP_MIN = Duration.ofSeconds(20);
  private static final Duration WARM_UP_MAX = Duration.ofSeconds(60);
  private static final Duration SLICE = Duration.ofSeconds(2);

  /** So much of a processor the JIT compilers of all children may need when measuring begins. */
  private static final double JIT_MAX = 0.1;

  /** What keeps the children busy for a while. */
  interface Work {
    /** Goes on for a time. */
    void doFor(Duration time) throws Exception;
  }

  private JitCpu() {}

  /**
   * Keeps children busy until their JIT compilers rest: they need longer than those of this
   * process, which the harness sees.
   */
  static void warmUp(Work work) throws Exception {
    warmUp(work, WARM_UP_MIN, WARM_UP_MAX, 1);
  }

  /**
   * The same within other times.
   *
   * @param slices so many in a row have to be without compilation
   */
  static void warmUp(Work work, Duration least, Duration most, int slices) throws Exception {
    long begin = System.nanoTime();
    int resting = 0;
    long passed;
    do {
      double before = ofChildren();
      work.doFor(SLICE);
      resting = ofChildren() - before > JIT_MAX * SLICE.toSeconds() ? 0 : resting + 1;
      passed = System.nanoTime() - begin;
    } while (passed < least.toNanos() || (passed < most.toNanos() && resting < slices));
  }

  /** In seconds; 0 if no child is a JVM. */
  static double ofChildren() {
    return ProcessHandle.current()
        .descendants()
        .flatMap(child -> threads(Path.of("/proc/" + child.pid() + "/task")))
        .mapToDouble(JitCpu::seconds)
        .sum();
  }

  private static Stream<Path> threads(Path tasks) {
    try (Stream<Path> all = Files.list(tasks)) {
      return List.copyOf(all.toList()).stream();
    } catch (IOException ended) {
      return Stream.empty();
    }
  }

  private static double seconds(Path thread) {
    try {
      String stat = Files.readString(thread.resolve("stat"));
      int name = stat.lastIndexOf(')');
      return stat.substring(0, name).contains("CompilerThre")
          ? Double.parseDouble(stat.substring(name + 2).split(" ")[USER_TICKS]) / TICKS_PER_SECOND
          : 0;
    } catch (IOException ended) {
      return 0;
    }
  }
}
