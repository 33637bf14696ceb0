package io.quorate.benchmarks.discovery;

import io.quorate.benchmarks.kit.DiscoveryMain;
import io.quorate.benchmarks.kit.DiscoveryMain.Order;
import io.quorate.benchmarks.run.ClassPaths;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The processes that measure one library in one round: one hosts all service instances, and the
 * others host the consumers.
 */
final class DiscoveryTrial implements AutoCloseable {
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The JVM options of the child processes, which are the same for every library. G1's refinement
   * thread is off, because once a collection has found a few hundred dirty cards, it polls for the
   * life of the JVM. That would charge the idle phase for the load before it.
   */
  private static final List<String> JVM_FLAGS =
      List.of(
          "-Xms512m",
          "-Xmx512m",
          "-XX:+UseG1GC",
          "-XX:G1ConcRefinementThreads=0",
          "-XX:-UsePerfData",
          "-XX:CICompilerCount=4");

  private final String name;
  private final Path log;
  private final List<ChildProcess> consumers = new ArrayList<>();
  private final ChildProcess instances;

  /**
   * The propagation delays of one restart, each measured from the call that made the change.
   *
   * @param registeredNanos the time until all consumers saw the registration
   * @param endedNanos the time until all consumers saw the deregistration
   */
  record Restart(long registeredNanos, long endedNanos) {}

  /**
   * Starts the processes. Call {@link #begin} next.
   *
   * @param directory their working directory
   * @param log the file for their log output
   */
  DiscoveryTrial(
      ClassPaths classPaths,
      ProcessGroup processes,
      SubjectSpec subject,
      String server,
      int consumerProcesses,
      Path directory,
      Path log)
      throws IOException {
    name = subject.name();
    this.log = log;
    List<String> arguments = new ArrayList<>(List.of(subject.className(), server));
    subject.options().forEach((option, value) -> arguments.add(option + "=" + value));
    Command command =
        Command.java(classPaths.of(subject.home()), DiscoveryMain.class.getName(), JVM_FLAGS)
            .with(arguments)
            .in(directory)
            .logTo(log);
    instances = processes.start(command);
    for (int i = 0; i < consumerProcesses; i++) {
      consumers.add(processes.start(command));
    }
  }

  /**
   * Registers the permanent instances, starts the consumers, and waits until each sees all
   * instances.
   */
  void begin(int permanentInstances, int consumersEach) throws IOException, InterruptedException {
    checkClock(instances);
    for (ChildProcess each : consumers) {
      checkClock(each);
    }
    execute(instances, Order.INSTANCES, permanentInstances);
    for (ChildProcess each : consumers) {
      execute(each, Order.CONSUMERS, consumersEach);
    }
    for (ChildProcess each : consumers) {
      execute(each, Order.KNOWN, permanentInstances);
    }
  }

  /**
   * Checks that the process shares this one's clock, because timestamps of different processes are
   * subtracted.
   */
  private void checkClock(ChildProcess process) throws IOException, InterruptedException {
    // The first round trip includes JVM startup, which would make the bounds too loose.
    execute(process, Order.CLOCK, 0);
    long before = System.nanoTime();
    long remote = execute(process, Order.CLOCK, 0);
    long after = System.nanoTime();
    if (remote - before < 0 || after - remote < 0) {
      throw new IOException(
          ("System.nanoTime: %d in another process between %d and %d (expected: a clock"
                  + " shared by all processes)")
              .formatted(remote, before, after));
    }
  }

  /** Returns the time that the library needs to detect a hanging server, by its settings. */
  Duration detectionTime() throws IOException, InterruptedException {
    return Duration.ofNanos(execute(instances, Order.DETECTION, 0));
  }

  /** Registers and deregisters the measured instance, waiting for all consumers after each step. */
  Restart restart() throws IOException, InterruptedException {
    return new Restart(
        change(Order.REGISTER, DiscoveryMain.PICKED), change(Order.END, DiscoveryMain.GONE));
  }

  /**
   * Registers or deregisters the measured instance, and returns the nanoseconds until the last
   * consumer saw the change. Consumer processes report it in a line that starts with {@code
   * prefix}.
   */
  private long change(Order order, String prefix) throws IOException, InterruptedException {
    long began = execute(instances, order, 0);
    long longest = 0;
    for (ChildProcess each : consumers) {
      longest = Math.max(longest, propagationDelay(began, each, prefix));
    }
    return longest;
  }

  /**
   * Returns the delay until a process's consumers saw a change. Skips older notifications, which
   * occur if the instance appeared and disappeared more than once.
   */
  private long propagationDelay(long began, ChildProcess consumers, String prefix)
      throws IOException, InterruptedException {
    long nanos;
    do {
      nanos = readTimestamp(consumers, prefix, PROPAGATION_TIMEOUT) - began;
    } while (nanos < 0);
    return nanos;
  }

  /** Executes a command in a process, and returns the timestamp at which it started there. */
  private long execute(ChildProcess process, Order order, int number)
      throws IOException, InterruptedException {
    process.send(order + " " + number);
    return readTimestamp(process, order.name(), COMMAND_TIMEOUT);
  }

  private long readTimestamp(ChildProcess process, String prefix, Duration limit)
      throws IOException, InterruptedException {
    return process
        .readLine(prefix + " ", limit)
        .map(Long::parseLong)
        .orElseThrow(() ->
            new IOException(
                "%s: no %s response (expected: within %s), see %s"
                    .formatted(name, prefix, limit, log)));
  }

  /** Waits without changing any registration. Fails if the instances' process exits meanwhile. */
  void stayIdle(Duration time) throws IOException, InterruptedException {
    if (instances.awaitExit(time)) {
      throw new IOException("%s: a process exited unexpectedly, see %s".formatted(name, log));
    }
  }

  /** Returns the consumer processes. */
  List<ProcessHandle> consumers() {
    return consumers.stream().map(ChildProcess::handle).toList();
  }

  @Override
  public void close() {
    consumers.forEach(ChildProcess::close);
    instances.close();
  }
}
