package io.quorate.benchmarks.kit;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Runs closed-loop loads against a subject for a fixed time, and records the latency of each unit
 * of work. Units that are in flight at the deadline run to completion, and count towards both the
 * operations and the elapsed time.
 */
final class LoadGenerator {
  private static final OperatingSystemMXBean PROCESS =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /**
   * The interval over which {@link #drain} checks for idleness. It exceeds the 20 ms after which
   * Quorate's logs flush records that were appended without waiting for an fsync.
   */
  private static final Duration IDLE_CHECK_INTERVAL = Duration.ofMillis(25);

  /**
   * The maximum CPU time per {@link #IDLE_CHECK_INTERVAL} that counts as idle. It allows for
   * heartbeats and polling.
   */
  private static final Duration IDLE_CPU_MAX = Duration.ofMillis(5);

  private static final int DRAIN_CHECKS_MAX = 40;

  private final Subject subject;
  private final @Nullable Database database;
  private final Duration grace;
  private final @Nullable ProposalDriver proposals;
  private final AtomicLong nextUnit = new AtomicLong();
  private final AtomicLong waitedNanos = new AtomicLong();

  /** Reused, so that it does not count as the subject's allocation. */
  private final Histogram latencies =
      new AtomicHistogram(
          Completed.RESOLUTION_NANOS, Completed.LATENCY_MAX.toNanos(), Completed.DIGITS);

  private final List<ProcessHandle> children = ProcessHandle.current().descendants().toList();
  private final List<ProcessHandle> subjectProcesses =
      Stream.concat(Stream.of(ProcessHandle.current()), children.stream()).toList();
  private List<ProcessHandle> server = List.of();
  private CpuTimes lastCompilerCpu = CpuTimes.ofCompilers(subjectProcesses);
  private CpuTimes cpuWhenIdle = CpuTimes.ofOtherThreads(subjectProcesses);
  private long idleSince = System.nanoTime();

  /**
   * @param database the database whose server's CPU time is also measured, or {@code null}
   * @param grace how long units may take to finish after the deadline
   */
  LoadGenerator(Subject subject, @Nullable Database database, Duration grace) {
    this.subject = subject;
    this.database = database;
    this.grace = grace;
    proposals = subject instanceof RaftSubject group ? new ProposalDriver(group, grace) : null;
  }

  /**
   * Runs one warm-up interval (a slice). The first half uses the most concurrent load, which runs
   * the most code, and the second half is divided evenly among all loads.
   *
   * @return the CPU time of the JIT compilers since the previous warm-up interval, in nanoseconds
   */
  long warmUpSlice(ForkSpec.Measure task) throws Exception {
    Duration half = ForkMain.SLICE.dividedBy(2);
    warmUp(task.mostConcurrent(), half);
    for (Load load : task.loads()) {
      warmUp(load, half.dividedBy(task.loads().size()));
    }
    CpuTimes before = lastCompilerCpu;
    lastCompilerCpu = CpuTimes.ofCompilers(subjectProcesses);
    return lastCompilerCpu.since(before);
  }

  /**
   * Waits for about a second at most until the subject and its database are idle, so that their
   * background work does not slow the next subject's measurement. It does not wait for Raft
   * followers to apply the last entries, whose commit some libraries announce only with the next
   * heartbeat.
   */
  void drain() {
    List<ProcessHandle> all = Stream.concat(subjectProcesses.stream(), server.stream()).toList();
    cpuWhenIdle = CpuTimes.ofOtherThreads(all);
    for (int i = 0; i < DRAIN_CHECKS_MAX; i++) {
      CpuTimes before = cpuWhenIdle;
      LockSupport.parkNanos(IDLE_CHECK_INTERVAL.toNanos());
      cpuWhenIdle = CpuTimes.ofOtherThreads(all);
      if (cpuWhenIdle.since(before) <= IDLE_CPU_MAX.toNanos()) {
        break;
      }
    }
    idleSince = System.nanoTime();
  }

  /** Runs a load without measuring it. */
  void warmUp(Load load, Duration duration) throws Exception {
    if (duration.isPositive()) {
      run(load, duration);
    }
  }

  /** Runs the load unmeasured for {@code warmup}, and then measures it for {@code measured}. */
  Sample measure(Load load, Duration warmup, Duration measured) throws Exception {
    long idleCpuNanos = CpuTimes.ofOtherThreads(subjectProcesses).since(cpuWhenIdle);
    long idleNanos = System.nanoTime() - idleSince;
    server = CpuTimes.server(database);
    warmUp(load, warmup);
    subject.beforeTurn();
    CpuTimes serverBefore = CpuTimes.of(server);
    CpuTimes childrenBefore = CpuTimes.of(children);
    CpuTimes compilersBefore = CpuTimes.ofCompilers(subjectProcesses);
    long allocatedBefore = THREADS.getTotalThreadAllocatedBytes();
    long cpuBefore = PROCESS.getProcessCpuTime();
    Completed completed = run(load, measured);
    long cpuNanos = PROCESS.getProcessCpuTime() - cpuBefore;
    long allocatedBytes = THREADS.getTotalThreadAllocatedBytes() - allocatedBefore;
    long compileNanos = CpuTimes.ofCompilers(subjectProcesses).since(compilersBefore);
    long childrenNanos = CpuTimes.of(children).since(childrenBefore);
    long serverCpuNanos =
        database == null ? childrenNanos : CpuTimes.of(server).since(serverBefore);
    Histogram latency = completed.latency();
    subject.afterTurn(load, latency.getTotalCount());
    return new Sample(
        load,
        latency.getTotalCount(),
        completed.elapsedNanos(),
        latency.getValueAtPercentile(50),
        latency.getValueAtPercentile(99),
        latency.getValueAtPercentile(99.9),
        latency.getMaxValue(),
        cpuNanos + (childrenNanos == Sample.NOT_MEASURED ? 0 : childrenNanos),
        serverCpuNanos,
        allocatedBefore < 0 ? Sample.NOT_MEASURED : allocatedBytes,
        Math.round(latency.getMean() * latency.getTotalCount()) + waitedNanos.get(),
        compileNanos,
        idleCpuNanos,
        idleNanos);
  }

  private Completed run(Load load, Duration duration) throws Exception {
    latencies.reset();
    waitedNanos.set(0);
    return switch (load) {
      case Load.Callers callers -> runCallers(callers, duration);
      case Load.Cold cold -> runSequentially(cold.units());
      case Load.Window window -> requireProposals(load).run(window, duration);
    };
  }

  private Completed runSequentially(int units) throws Exception {
    long startedAt = System.nanoTime();
    for (int i = 0; i < units; i++) {
      long begin = System.nanoTime();
      subject.run(nextUnit.getAndIncrement());
      latencies.recordValue(Completed.recordable(System.nanoTime() - begin));
    }
    return new Completed(latencies, System.nanoTime() - startedAt);
  }

  private ProposalDriver requireProposals(Load load) {
    if (proposals == null) {
      throw new IllegalStateException(
          "load %s: proposals to a %s (expected: a RaftSubject)"
              .formatted(load, subject.getClass().getName()));
    }
    return proposals;
  }

  /** Runs {@code count} units of work sequentially. */
  void count(long count) throws Exception {
    for (long i = 0; i < count; i++) {
      subject.run(nextUnit.getAndIncrement());
    }
  }

  /** Verifies the subject's work, and waits until a Raft group has applied all proposals. */
  void requireAllApplied() throws Exception {
    subject.verify(nextUnit.get());
    if (proposals != null) {
      proposals.requireAllApplied(nextUnit.get());
    }
  }

  private Completed runCallers(Load.Callers load, Duration duration) throws Exception {
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    CountDownLatch start = new CountDownLatch(1);
    ExecutorService callers = Executors.newThreadPerTaskExecutor(load.threadFactory());
    try {
      // Set before the latch opens, which publishes it to the callers.
      long[] deadline = new long[1];
      for (int i = 0; i < load.threads(); i++) {
        callers.execute(() -> loop(start, deadline, failure));
      }
      long startedAt = System.nanoTime();
      deadline[0] = startedAt + duration.toNanos();
      start.countDown();
      callers.shutdown();
      Duration limit = duration.plus(grace);
      boolean ended = callers.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS);
      long elapsedNanos = System.nanoTime() - startedAt;
      Throwable cause = failure.get();
      if (cause != null) {
        throw new IllegalStateException("a unit of work failed: " + cause, cause);
      }
      if (!ended) {
        throw new IllegalStateException(
            "load %s: units of work still running after %s (expected: completion within %s)"
                .formatted(load, limit, grace));
      }
      return new Completed(latencies, elapsedNanos);
    } finally {
      callers.shutdownNow();
    }
  }

  private void loop(
      CountDownLatch start, long[] deadline, AtomicReference<@Nullable Throwable> failure) {
    try {
      start.await();
      long begin = System.nanoTime();
      do {
        long waited = subject.runWithWaits(nextUnit.getAndIncrement());
        long end = System.nanoTime();
        latencies.recordValue(Completed.recordable(end - begin - waited));
        if (waited > 0) {
          waitedNanos.addAndGet(waited);
        }
        begin = end;
      } while (begin < deadline[0] && failure.get() == null);
    } catch (Throwable failed) {
      failure.compareAndSet(null, failed);
    }
  }
}
