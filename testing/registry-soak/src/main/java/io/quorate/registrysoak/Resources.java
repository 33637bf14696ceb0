package io.quorate.registrysoak;

import java.lang.management.ManagementFactory;
import java.util.Map;

/** What this process needs, after a garbage collection. */
final class Resources {
  private Resources() {}

  static Map<String, Long> now() {
    System.gc();
    return Map.of(
        "heapMiB",
        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20,
        "threads",
        (long) ManagementFactory.getThreadMXBean().getThreadCount());
  }
}
