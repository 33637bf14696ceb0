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

/** The processes of one library: one with all instances, the others with consumers. */
final class DiscoveryTrial implements AutoCloseable {
  private static final Duration ORDER_MAX = Duration.ofSeconds(90);
  private static final Duration NOTICE_MAX = Duration.ofSeconds(30);

  /** The same for every library. */
  private static final List<String> JVM_FLAGS =
      List.of("-Xms512m", "-Xmx512m", "-XX:+UseG1GC", "-XX:-UsePerfData", "-XX:CICompilerCount=4");

  private final String name;
  private final Path log;
  private final List<ChildProcess> consumers = new ArrayList<>();
  private final ChildProcess instances;

  /**
   * How long all consumers needed for a change, from the call that made it.
   *
   * @param registeredNanos until all would pick the instance
   * @param endedNanos until none would pick it
   */
  record Restart(long registeredNanos, long endedNanos) {}

  /**
   * Starts the processes; {@link #begin} is next.
   *
   * @param directory where they run
   * @param log takes what they say
   */
  DiscoveryTrial(
      ClassPaths classPaths,
      ProcessGroup processes,
      SubjectSpec subject,
      String server,
      int withConsumers,
      Path directory,
      Path log)
      throws IOException {
    name = subject.name();
    this.log = log;
    Command command =
        Command.java(classPaths.of(subject.home()), DiscoveryMain.class.getName(), JVM_FLAGS)
            .with(subject.className(), server)
            .in(directory)
            .logTo(log);
    instances = processes.start(command);
    for (int i = 0; i < withConsumers; i++) {
      consumers.add(processes.start(command));
    }
  }

  /** Registers the instances that stay, and starts consumers until each knows all of them. */
  void begin(int staying, int consumersEach) throws IOException, InterruptedException {
    checkClock(instances);
    for (ChildProcess each : consumers) {
      checkClock(each);
    }
    carryOut(instances, Order.INSTANCES, staying);
    for (ChildProcess each : consumers) {
      carryOut(each, Order.CONSUMERS, consumersEach);
    }
    for (ChildProcess each : consumers) {
      carryOut(each, Order.KNOWN, staying);
    }
  }

  /** Times of different processes are subtracted, so their clocks have to be one. */
  private void checkClock(ChildProcess process) throws IOException, InterruptedException {
    // The first answer comes when the process has started, which would prove little.
    carryOut(process, Order.CLOCK, 0);
    long before = System.nanoTime();
    long there = carryOut(process, Order.CLOCK, 0);
    long after = System.nanoTime();
    if (there - before < 0 || after - there < 0) {
      throw new IOException(
          "System.nanoTime: %d in another process between %d and %d (expected: one clock for all)"
              .formatted(there, before, after));
    }
  }

  /** Registers the measured instance, ends it, and waits each time for all consumers. */
  Restart restart() throws IOException, InterruptedException {
    return new Restart(
        change(Order.REGISTER, DiscoveryMain.PICKED), change(Order.END, DiscoveryMain.GONE));
  }

  private long change(Order order, String noticed) throws IOException, InterruptedException {
    long began = carryOut(instances, order, 0);
    long longest = 0;
    for (ChildProcess each : consumers) {
      longest = Math.max(longest, noticedAfter(began, each, noticed));
    }
    return longest;
  }

  /** A notice from before belongs to an instance that had come and gone more than once. */
  private long noticedAfter(long began, ChildProcess consumers, String noticed)
      throws IOException, InterruptedException {
    long nanos;
    do {
      nanos = answer(consumers, noticed, NOTICE_MAX) - began;
    } while (nanos < 0);
    return nanos;
  }

  /** Returns when the process began with it. */
  private long carryOut(ChildProcess process, Order order, int number)
      throws IOException, InterruptedException {
    process.send(order + " " + number);
    return answer(process, order.name(), ORDER_MAX);
  }

  private long answer(ChildProcess process, String beginning, Duration limit)
      throws IOException, InterruptedException {
    return process
        .readLine(beginning + " ", limit)
        .map(Long::parseLong)
        .orElseThrow(
            () ->
                new IOException(
                    "%s: no answer %s (expected: within %s), see %s"
                        .formatted(name, beginning, limit, log)));
  }

  /** Lets time pass in which nothing changes. */
  void rest(Duration time) throws IOException, InterruptedException {
    if (instances.awaitExit(time)) {
      throw new IOException("%s: a process has ended, see %s".formatted(name, log));
    }
  }

  /** The processes with consumers. */
  List<ProcessHandle> consumers() {
    return consumers.stream().map(ChildProcess::handle).toList();
  }

  @Override
  public void close() {
    consumers.forEach(ChildProcess::close);
    instances.close();
  }
}
