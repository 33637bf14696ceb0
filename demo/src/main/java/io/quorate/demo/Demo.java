package io.quorate.demo;

import io.quorate.core.internal.Passwords;
import io.quorate.core.internal.cli.MaskedOutput;
import io.quorate.core.internal.cli.Usage;
import io.quorate.core.time.Ticker;
import io.quorate.demo.database.Databases;
import io.quorate.demo.process.Launcher;
import io.quorate.demo.view.Screen;
import io.quorate.demo.view.Terminal;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of {@code ./quorate demo}, which runs an online shop built on Quorate. Exits with
 * 0 only if every invariant holds.
 */
public final class Demo {
  private static final int EXIT_SUCCESS = 0;
  private static final int EXIT_FAILURE = 1;

  private final Options options;
  private final Screen screen;
  private final RunFolder folder;
  private final Launcher launcher;
  private final Object shutdownLock = new Object();
  private volatile boolean interrupted;
  private boolean isShutDown;

  /** The databases to drop on exit; null unless they are on a server that the user provided. */
  private volatile @Nullable Databases toDrop;

  private Demo(Options options, Screen screen, RunFolder folder) {
    this.options = options;
    this.screen = screen;
    this.folder = folder;
    this.launcher = new Launcher(folder.logs());
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    Usage usage = new Usage("demo");
    if (usage.printHelpIfAsked(List.of(args), System.out)) {
      return;
    }
    Options options;
    try {
      if (args.length > 0 && (args[0].equals("init") || args[0].equals("serve"))) {
        System.exit(ServiceMain.run(List.of(args)));
      }
      options = Options.parse(args, RandomGenerator.getDefault().nextInt(1, 1_000_000));
    } catch (IllegalArgumentException wrong) {
      System.exit(usage.reject(wrong, System.err));
      return;
    }
    // The demo needs no native transport, and newer JVMs warn when a library loads one.
    System.setProperty("io.grpc.netty.shaded.io.netty.transport.noNative", "true");
    // The check marks need UTF-8, regardless of the locale.
    PrintStream out =
        new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
    Terminal terminal = options.headless() ? Terminal.PLAIN : Terminal.detect(System.getenv());
    Screen screen = new Screen(out, terminal, Ticker.system());
    RunFolder folder = RunFolder.create(System.getProperty("quorate.root"));
    logTo(folder.logs(), args);
    Demo demo = new Demo(options, screen, folder);
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(demo::interrupted));
    System.exit(demo.run());
  }

  /** Sends the libraries' logs to files, so that the screen shows the scenario only. */
  private static void logTo(Path logs, String[] args) throws IOException {
    System.getProperties()
        .putIfAbsent("org.slf4j.simpleLogger.logFile", logs.resolve("demo.log").toString());
    // gRPC and the database driver log through java.util.logging.
    OutputStream grpc =
        MaskedOutput.of(
            new PrintStream(logs.resolve("demo-grpc.log").toFile(), StandardCharsets.UTF_8), args);
    LogManager.getLogManager().reset();
    Logger.getLogger("").addHandler(new StreamHandler(grpc, new SimpleFormatter()));
  }

  private int run() {
    screen.line("Quorate demo, seed %d".formatted(options.seed()));
    boolean passed = false;
    try {
      Scenario scenario = new Scenario(options, screen, folder, launcher, Ticker.system());
      Etcd etcd = Etcd.launch(launcher, folder.etcd(), options.etcdNodes());
      Databases databases = scenario.openDatabases();
      if (options.jdbcUrl().isPresent()) {
        toDrop = databases;
      }
      passed = scenario.run(databases, etcd);
    } catch (InterruptedException | IOException | SQLException | RuntimeException failed) {
      // Failures are expected after a signal, which stops all processes.
      if (!interrupted) {
        screen.event("failed", describe(failed));
      }
    }
    shutDown(options.keep() || !passed);
    return passed ? EXIT_SUCCESS : EXIT_FAILURE;
  }

  /** The shutdown hook. After a normal exit, the cleanup has already run. */
  private void interrupted() {
    interrupted = true;
    shutDown(options.keep());
  }

  /**
   * Stops all processes and deletes the data unless {@code keep} is set. Later calls do nothing.
   */
  private void shutDown(boolean keep) {
    synchronized (shutdownLock) {
      try {
        if (!isShutDown) {
          isShutDown = true;
          launcher.close();
          if (interrupted) {
            screen.line("interrupted; all processes are ended");
          }
          if (keep) {
            screen.line("data and logs: " + folder.path());
          } else {
            drop();
            folder.delete();
          }
        }
      } catch (SQLException | RuntimeException failed) {
        screen.line("the cleanup failed: " + describe(failed));
      }
    }
  }

  private void drop() throws SQLException {
    Databases databases = toDrop;
    if (databases != null) {
      databases.drop();
    }
  }

  private String describe(Exception failure) {
    return Passwords.of(options.jdbcUrl().stream().toList()).mask(failure.toString());
  }
}
