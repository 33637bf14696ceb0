package io.quorate.demo.process;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Starts the demo's child JVMs, each with its own log file, and stops them on close. If this JVM is
 * killed, the children detect that through {@link Lifeline} and exit. Thread-safe.
 */
public final class Launcher implements AutoCloseable {
  /** The shutdown grace period, long enough for PostgreSQL to write its final checkpoint. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** The JVM options of each child. The heap is small, because about ten JVMs share the machine. */
  private static final List<String> OPTIONS =
      List.of(
          "-Xms128m",
          "-Xmx128m",
          "-XX:+IgnoreUnrecognizedVMOptions", // Only Linux has the next option.
          "-XX:+UseTransparentHugePages",
          "-XX:CompileThresholdScaling=0.3", // Compile early, because a run is short.
          "-XX:MetaspaceSize=128m", // Avoids several full GCs while classes are loaded.
          "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider",
          "-Dorg.slf4j.simpleLogger.showDateTime=true",
          "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");

  /**
   * Options for the gateway's Netty and for gRPC's shaded Netty. A single event loop batches the
   * I/O of all connections.
   */
  private static final List<String> NETTY =
      Stream.of("eventLoopThreads=1", "leakDetection.level=disabled", "jfr.enabled=false")
          .flatMap(o -> Stream.of("-Dio.netty." + o, "-Dio.grpc.netty.shaded.io.netty." + o))
          .toList();

  /**
   * Allows Netty to use {@code Unsafe}. It otherwise generates classes for its memory access at
   * each start.
   */
  private static final String UNSAFE = "-Dsun.misc.unsafe.memory.access=allow";

  private final ProcessGroup processes = ProcessGroup.withGrace(GRACE);
  private final Path logs;

  /**
   * @param logs an existing folder for the log files
   */
  public Launcher(Path logs) {
    this.logs = logs;
  }

  /**
   * Starts a main class, and does not wait until it is ready.
   *
   * @param name the name of the process and of its log file
   * @param environment environment variables, for values that must not be visible in a process
   *     list, such as passwords
   * @throws IllegalStateException if this is closed
   */
  public ChildProcess start(
      String name, Class<?> main, List<String> arguments, Map<String, String> environment)
      throws IOException {
    return processes.start(
        Command.java(main, Command.SHORT_LIVED, OPTIONS, NETTY, UNSAFE)
            .with(arguments)
            .named(name)
            .withoutVariables("SHOP_")
            .environment(environment)
            .logTo(logs.resolve(name + ".log"))
            .ignoringTerminalSignals());
  }

  /** Stops all processes in reverse start order, and waits until they have exited. Idempotent. */
  @Override
  public void close() {
    processes.close();
  }
}
