package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.Gateway;
import io.quorate.gateway.GatewayConfigException;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A gateway in a JVM of its own with a heap of 128 MiB, which reloads its file and reports its
 * resource usage on request. Requires Linux, to count sockets.
 */
final class MeasuredGateway implements AutoCloseable {
  /** The resources in use. The heap is measured after a full garbage collection. */
  record Usage(long heapBytes, long threads, long sockets, long policySeries) {}

  private static final String RESULT = "result: ";

  private final int port = Ports.reserve();
  private final int statusPort = Ports.reserve();
  private final Path file;
  private final Path log;
  private final ChildProcess process;

  MeasuredGateway(Path directory, String yaml) throws IOException, InterruptedException {
    file = directory.resolve("gateway.yaml");
    log = directory.resolve("gateway.log");
    write(yaml);
    process =
        Command.java(
                Main.class,
                Command.SHORT_LIVED,
                "-Xmx128m",
                "-XX:+ExitOnOutOfMemoryError",
                // Otherwise a full collection may leave dead objects in place.
                "-XX:MarkSweepDeadRatio=0",
                // The numbers of threads and connections depend on the number of event loops.
                "-XX:ActiveProcessorCount=2",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn")
            .with(file)
            .logTo(log)
            .start();
    assertThat(process.awaitReady(RESULT)).isEqualTo("accepted");
  }

  private void write(String yaml) throws IOException {
    Files.writeString(
        file, "listen: 127.0.0.1:" + port + "\nstatus: 127.0.0.1:" + statusPort + "\n" + yaml);
  }

  /** Replaces the file, and returns {@code accepted} or the reason for its rejection. */
  String reload(String yaml) throws IOException, InterruptedException {
    write(yaml);
    return run("reload");
  }

  Wire connect() throws IOException {
    return new Wire(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  Usage usage() throws IOException, InterruptedException {
    try (Wire status = new Wire(new Socket(InetAddress.getLoopbackAddress(), statusPort))) {
      String metrics = status.send(Site.head("GET /metrics")).read().body();
      return new Usage(
          Long.parseLong(run("heap")),
          Long.parseLong(run("threads")),
          Long.parseLong(run("sockets")),
          metrics.lines().filter(line -> line.startsWith("quorate_resilience_")).count());
    }
  }

  /** Leaves the gateway without traffic for this long, and fails if it exits meanwhile. */
  void idle(Duration time) throws InterruptedException {
    assertThat(process.awaitExit(time)).as("the gateway has exited").isFalse();
  }

  private String run(String command) throws IOException, InterruptedException {
    assertThat(process.send(command)).as("the gateway is running").isTrue();
    return process.awaitReady(RESULT);
  }

  /** Stops the gateway, and prints its warnings and errors. */
  @Override
  public void close() throws IOException {
    process.close();
    process.onOutputEnd().join();
    Files.readAllLines(log).stream()
        .filter(line -> !line.startsWith(RESULT))
        .forEach(System.out::println);
  }

  /** The child process, which prints one result for each command on its standard input. */
  public static final class Main {
    private Main() {}

    public static void main(String[] arguments) throws IOException {
      Path file = Path.of(arguments[0]);
      try (Gateway gateway = Gateway.start(file);
          var input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
        System.out.println(RESULT + reload(gateway, file));
        for (String command = input.readLine(); command != null; command = input.readLine()) {
          Object result =
              switch (command) {
                case "reload" -> reload(gateway, file);
                case "heap" -> heapBytes();
                case "threads" -> ManagementFactory.getThreadMXBean().getThreadCount();
                case "sockets" -> sockets();
                default -> throw new IllegalArgumentException(command);
              };
          System.out.println(RESULT + result);
        }
      }
    }

    private static String reload(Gateway gateway, Path file) {
      try {
        gateway.reload(file);
      } catch (GatewayConfigException e) {
        return e.toString();
      }
      // On a busy machine, the first reflection call to a new target may time out.
      await().until(() -> !gateway.routes().toString().contains("not known yet"));
      return "accepted";
    }

    private static long heapBytes() {
      // Objects with a finalizer or a cleaner survive the first collection.
      for (int i = 0; i < 3; i++) {
        System.gc();
      }
      return ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .mapToLong(pool -> pool.getCollectionUsage().getUsed())
          .sum();
    }

    private static int sockets() throws IOException {
      int count = 0;
      try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
        for (Path each : descriptors) {
          try {
            count += Files.readSymbolicLink(each).toString().startsWith("socket:") ? 1 : 0;
          } catch (NoSuchFileException closed) {
            // The descriptor was closed after it was listed.
          }
        }
      }
      return count;
    }
  }
}
