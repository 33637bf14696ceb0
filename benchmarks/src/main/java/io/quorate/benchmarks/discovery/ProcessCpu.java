package io.quorate.benchmarks.discovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The CPU time of a process at one moment. The kernel reports a process's total in ticks of 10 ms,
 * which is all that an idle JVM uses in half a minute, so the nanoseconds of each thread are read
 * as well.
 *
 * @param totalNanos including threads that have exited, in whole ticks
 * @param threadNanos by thread id; empty on systems other than Linux
 */
record ProcessCpu(long totalNanos, Map<String, Long> threadNanos) {
  /** User time and system time are each rounded down to a tick. */
  private static final long ROUNDING_NANOS = Duration.ofMillis(20).toNanos();

  static ProcessCpu of(ProcessHandle process) throws IOException {
    Map<String, Long> threads = new HashMap<>();
    Path tasks = Path.of("/proc", Long.toString(process.pid()), "task");
    if (Files.isDirectory(tasks)) {
      try (Stream<Path> all = Files.list(tasks)) {
        all.forEach(task -> threads.put(task.toString(), nanos(task)));
      }
    }
    return new ProcessCpu(
        process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos(), threads);
  }

  private static long nanos(Path task) {
    try {
      return Long.parseLong(Files.readString(task.resolve("schedstat")).split(" ", 2)[0]);
    } catch (IOException exited) {
      return 0;
    }
  }

  /**
   * Returns the CPU time used since an earlier moment: the sum over the threads, unless the total
   * shows that threads which have exited in between used more than its rounding explains.
   */
  Duration since(ProcessCpu earlier) {
    long ofThreads =
        threadNanos.entrySet().stream()
            .mapToLong(
                each -> each.getValue() - earlier.threadNanos.getOrDefault(each.getKey(), 0L))
            .filter(used -> used > 0)
            .sum();
    long total = totalNanos - earlier.totalNanos;
    return Duration.ofNanos(
        ofThreads > 0 && total - ofThreads < ROUNDING_NANOS ? ofThreads : total);
  }
}
