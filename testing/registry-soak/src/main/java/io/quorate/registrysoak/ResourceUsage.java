package io.quorate.registrysoak;

import java.lang.management.ManagementFactory;
import java.util.Map;

/** Measures this process's heap usage and thread count after a garbage collection. */
final class ResourceUsage {
  private ResourceUsage() {}

  static Map<String, Long> now() {
    System.gc();
    return Map.of(
        "heapMiB",
        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20,
        "threads",
        (long) ManagementFactory.getThreadMXBean().getThreadCount());
  }
}
