package com.example.kv;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;

/** Starts child processes, which log to {@code target/run} and are killed when this JVM exits. */
final class Processes {
  static final Path RUN = Path.of("target", "run").toAbsolutePath();
  static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

  private Processes() {}

  static Process start(String name, Map<String, String> environment, List<String> command)
      throws IOException {
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.redirectOutput(
        ProcessBuilder.Redirect.appendTo(
            Files.createDirectories(RUN).resolve(name + ".log").toFile()));
    builder.environment().keySet().removeIf(key -> key.matches("(KV|ETCD)_.*"));
    builder.environment().putAll(environment);
    Process process = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    return process;
  }

  /** Returns ports below the ephemeral range, so that no connection takes one during a restart. */
  static List<Integer> freePorts(int count) {
    return new Random()
        .ints(1000, 10_000, 20_000)
        .distinct()
        .filter(Processes::isFree)
        .limit(count)
        .boxed()
        .toList();
  }

  private static boolean isFree(int port) {
    try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException inUse) {
      return false;
    }
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (!condition.call()) {
      check(System.nanoTime() - deadline < 0, "timed out waiting for " + what);
      Thread.sleep(500);
    }
  }

  static void check(boolean condition, String failure) {
    if (!condition) {
      throw new AssertionError(failure);
    }
  }
}
