package io.quorate.benchmarks.safety;

import io.quorate.benchmarks.kit.Banks;
import io.quorate.benchmarks.kit.ForkSpec;
import io.quorate.benchmarks.kit.TransferMain;
import io.quorate.benchmarks.kit.TransferSubject;
import io.quorate.benchmarks.run.ClassPaths;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A child process that runs an application with an embedded transaction manager. */
final class TransferProcess implements AutoCloseable {
  private final ChildProcess process;

  private TransferProcess(ChildProcess process) {
    this.process = process;
  }

  /**
   * Starts the process and waits until it accepts commands.
   *
   * @param log the file for its log output
   */
  static TransferProcess start(
      ClassPaths classPaths,
      ProcessGroup processes,
      SubjectSpec subject,
      Path directory,
      FaultFixture.Topology topology,
      Path log)
      throws IOException, InterruptedException {
    Map<String, String> options = new HashMap<>(subject.options());
    options.put(Banks.SECOND, topology.secondForApplication());
    options.put(TransferSubject.FAST_RECOVERY, "true");
    ForkSpec spec =
        new ForkSpec(
            subject.className(),
            options,
            directory,
            topology.firstForApplication(),
            new ForkSpec.Count(1));
    ChildProcess process =
        processes.start(
            Command.java(
                    classPaths.of(subject.home()),
                    TransferMain.class.getName(),
                    "-Xmx512m",
                    "-XX:-UsePerfData")
                .with(spec.arguments())
                .named(subject.name())
                .in(directory)
                .logTo(log));
    process.awaitReady(TransferMain.READY);
    return new TransferProcess(process);
  }

  void send(TransferMain.Command command) {
    process.send(command.name());
  }

  /** Returns the outcome reported to the application, or empty if none arrives in time. */
  Optional<String> awaitOutcome(Duration limit) throws InterruptedException {
    return process.readLine(TransferMain.TOLD, limit);
  }

  /**
   * Shuts the application down gracefully, and kills it if that takes longer than {@code limit}.
   */
  void stop(Duration limit) throws InterruptedException {
    send(TransferMain.Command.CLOSE);
    if (!process.awaitExit(limit)) {
      kill();
    }
  }

  /** Sends SIGKILL and waits for the process to exit. */
  void kill() throws InterruptedException {
    process.kill();
  }

  /**
   * Kills the process, then throws so that {@link FaultProxy} drops the request that the process
   * has just sent.
   */
  void killAndDropRequest() throws IOException, InterruptedException {
    kill();
    throw new IOException("request dropped because its sender was killed");
  }

  /** Makes all further file writes of the process fail, by setting its file size limit to 0. */
  void failFileWrites() throws IOException, InterruptedException {
    Command.of("prlimit", "--pid", process.pid(), "--fsize=0:").runSuccessfully();
  }

  @Override
  public void close() {
    process.close();
  }
}
