package io.quorate.benchmarks.kit;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The CPU time of some processes at one moment. Linux reports it per thread in nanoseconds, which
 * short measurements need; a thread that exits between two readings is not counted. Other systems
 * report clock ticks per process.
 */
final class CpuTimes {
  private final Map<String, Long> nanosById = new HashMap<>();

  private CpuTimes() {}

  /**
   * Returns the processes of the database servers, or an empty list if {@code database} is null.
   */
  static List<ProcessHandle> server(@Nullable Database database) {
    return database == null
        ? List.of()
        : database.serverPids().stream()
            .flatMap(pid -> ProcessHandle.of(pid).stream())
            .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
            .toList();
  }

  /** Reads the time of all threads. */
  static CpuTimes of(List<ProcessHandle> processes) {
    CpuTimes times = read(processes, thread -> true);
    if (times.nanosById.isEmpty()) {
      for (ProcessHandle process : processes) {
        process
            .info()
            .totalCpuDuration()
            .ifPresent(cpu -> times.nanosById.put(process.toString(), cpu.toNanos()));
      }
    }
    return times;
  }

  /** Reads the time of the JIT compiler threads, whose names Linux truncates to 15 characters. */
  static CpuTimes ofCompilers(List<ProcessHandle> processes) {
    return read(processes, thread -> readProcFile(thread, "comm").contains("CompilerThre"));
  }

  /** Reads the time of all threads except the calling one. */
  static CpuTimes ofOtherThreads(List<ProcessHandle> processes) {
    String self = readProcFile(new File("/proc/thread-self"), "stat").split(" ", 2)[0];
    return read(processes, thread -> !thread.getName().equals(self));
  }

  private static CpuTimes read(List<ProcessHandle> processes, Predicate<File> included) {
    CpuTimes times = new CpuTimes();
    for (ProcessHandle process : processes) {
      File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
      for (File thread : threads == null ? new File[0] : threads) {
        String line = included.test(thread) ? readProcFile(thread, "schedstat") : "";
        if (!line.isEmpty()) {
          times.nanosById.put(
              thread.getName(), Long.parseLong(line.substring(0, line.indexOf(' '))));
        }
      }
    }
    return times;
  }

  /** Returns the start of a file in a thread's /proc directory, or "" if it cannot be read. */
  private static String readProcFile(File thread, String name) {
    try (InputStream file = new FileInputStream(new File(thread, name))) {
      byte[] start = new byte[64];
      return new String(start, 0, Math.max(0, file.read(start)), StandardCharsets.ISO_8859_1);
    } catch (IOException exited) {
      return "";
    }
  }

  /** Returns the nanoseconds used since an earlier reading, or {@link Sample#NOT_MEASURED}. */
  long since(CpuTimes earlier) {
    if (nanosById.isEmpty() || earlier.nanosById.isEmpty()) {
      return Sample.NOT_MEASURED;
    }
    long nanos = 0;
    for (Map.Entry<String, Long> now : nanosById.entrySet()) {
      nanos += now.getValue() - earlier.nanosById.getOrDefault(now.getKey(), 0L);
    }
    return nanos;
  }
}
