package io.quorate.gateway.tool;

import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.MaskedOutput;
import io.quorate.core.internal.cli.Usage;
import io.quorate.gateway.Gateway;
import io.quorate.gateway.GatewayConfigException;
import io.quorate.gateway.internal.config.GatewayFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Runs a gateway, or checks its file. See {@code quorate gateway --help}. */
public final class GatewayTool {
  private static final int POLL_MILLIS = 500;

  /**
   * Defaults that the user can override. Netty's leak detection costs 5% of each call, and its
   * Flight Recorder events delay the start.
   */
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "org.slf4j.simpleLogger.showThreadName",
          "false",
          "org.slf4j.simpleLogger.showLogName",
          "false",
          "io.netty.jfr.enabled",
          "false",
          "io.netty.leakDetection.level",
          "disabled");

  private final PrintStream out;
  private final PrintStream errors;
  private final LogStream log;

  private GatewayTool(PrintStream out, PrintStream errors) {
    this.out = out;
    this.errors = errors;
    this.log = LogStream.before(errors);
  }

  static void setProperties() {
    PROPERTIES.forEach(System.getProperties()::putIfAbsent);
  }

  /** Runs one command. */
  public static void main(String[] arguments) throws InterruptedException {
    System.setErr(MaskedOutput.of(System.err, arguments));
    setProperties();
    GatewayTool tool =
        new GatewayTool(new PrintStream(System.out, true, StandardCharsets.UTF_8), System.err);
    System.setErr(tool.log);
    Runtime.getRuntime().addShutdownHook(new Thread(tool.log::drain));
    System.exit(tool.run(arguments));
  }

  /** Returns the exit code: 0 success, 1 invalid file or unusable address, 2 wrong arguments. */
  int run(String... arguments) throws InterruptedException {
    Usage usage = new Usage("gateway");
    if (usage.printHelpIfAsked(List.of(arguments), out)) {
      return 0;
    }
    String command;
    Path file;
    try {
      Arguments parsed = Arguments.parse(List.of(arguments), List.of("--config"), List.of());
      if (parsed.operands().isEmpty()) {
        command = "serve";
        file = Path.of(parsed.required("--config"));
      } else {
        command = parsed.subcommand("check", "routes");
        file = Path.of(parsed.only(List.of(), command).expect("command", "FILE").getLast());
      }
    } catch (IllegalArgumentException wrong) {
      return usage.reject(wrong, errors);
    }
    try {
      switch (command) {
        case "check" -> {
          List<String> lines = Gateway.routes(file);
          out.println(file + ": the configuration is valid");
          GatewayFile.read(file).warnings().forEach(each -> out.println("warning: " + each));
          lines.stream().filter(line -> line.contains(" not known yet: ")).forEach(out::println);
        }
        case "routes" -> Gateway.routes(file).forEach(out::println);
        default -> serve(file);
      }
      return 0;
    } catch (GatewayConfigException | IOException e) {
      errors.println("gateway: " + e.getMessage());
      return 1;
    }
  }

  /** Serves until the process is asked to stop, then drains the calls in flight. */
  private void serve(Path file) throws IOException, InterruptedException {
    CountDownLatch isEnding = new CountDownLatch(1);
    CountDownLatch hasEnded = new CountDownLatch(1);
    FileTime seen = changed(file, FileTime.fromMillis(0));
    try (OtlpExport export = export();
        Gateway gateway = export == null ? Gateway.start(file) : Gateway.start(file, export)) {
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(() -> {
                isEnding.countDown();
                await(hasEnded);
              }));
      out.println("gateway: listening on " + gateway.address());
      gateway.routes().forEach(out::println);
      FileTime before = seen;
      while (!isEnding.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        FileTime now = changed(file, seen);
        // Wait until writing has stopped: half a file can be valid, yet lack its access rules.
        if (!now.equals(seen) && now.equals(before)) {
          seen = now;
          reload(gateway, file);
        }
        before = now;
      }
    } finally {
      log.drain(); // Includes the lines of the last calls.
      hasEnded.countDown();
    }
  }

  /**
   * Starts the export that the environment asks for, if any. A problem with it does not stop the
   * gateway, because such variables are often set for a whole cluster.
   */
  private static @Nullable OtlpExport export() {
    try {
      OtelVariables signals = OtelVariables.read(OtelVariables::ofProcess);
      return signals.traces() || signals.metrics() ? new OtlpExport(signals) : null;
    } catch (RuntimeException | NoClassDefFoundError e) {
      // Not a constant: the logger reads its properties, which main sets, when it is first used.
      LoggerFactory.getLogger(GatewayTool.class)
          .error(
              "gateway.telemetry.disabled why={}",
              e instanceof Error ? e.toString() : e.getMessage());
      return null;
    }
  }

  /** Returns the modification time; some editors remove the file briefly while saving it. */
  private static FileTime changed(Path file, FileTime otherwise) {
    try {
      return Files.getLastModifiedTime(file);
    } catch (IOException e) {
      return otherwise;
    }
  }

  private void reload(Gateway gateway, Path file) {
    try {
      gateway.reload(file);
      out.println("gateway: reloaded " + file);
    } catch (GatewayConfigException e) {
      errors.println("gateway: " + e.getMessage() + "; the previous configuration stays active");
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
