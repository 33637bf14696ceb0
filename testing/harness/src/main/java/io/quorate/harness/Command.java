package io.quorate.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Describes a process to start. The methods that configure it return the same, mutable object.
 *
 * <p>An argument that is a collection stands for its elements; any other is converted with {@code
 * toString}. By default, standard output and standard error are read together, through {@link
 * ChildProcess#readLine}.
 */
public final class Command {
  /** JVM options that favour a quick start and a small footprint over peak throughput. */
  public static final List<String> SHORT_LIVED =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED");

  /** A parent parses the numbers that its child prints, and some locales have their own digits. */
  private static final String ASCII_DIGITS = "-Duser.extensions=u-nu-latn";

  private final List<String> words = new ArrayList<>();
  private final Map<String, String> environment = new HashMap<>();
  private final List<String> hiddenPrefixes = new ArrayList<>();
  private String name;
  private @Nullable Path directory;
  private @Nullable Path log;
  private boolean readsOutput = true;

  /**
   * The result of a process that ran to its end.
   *
   * @param output standard output and standard error
   */
  public record Result(int exitCode, String output) {}

  private Command(String name) {
    this.name = name;
  }

  /** Returns a command that runs {@code program}, a path or a name on the {@code PATH}. */
  public static Command of(Object program, Object... arguments) {
    return new Command(program.toString()).with(program).with(arguments);
  }

  /** Returns a command that runs a main class on this JVM's runtime and class path. */
  public static Command java(Class<?> main, Object... jvmOptions) {
    return java(System.getProperty("java.class.path"), main.getName(), jvmOptions);
  }

  /** Returns a command that runs a main class on this JVM's runtime and another class path. */
  public static Command java(String classPath, String main, Object... jvmOptions) {
    return of(javaProgram(), ASCII_DIGITS)
        .with(jvmOptions)
        .with("-cp", classPath, main)
        .named(main.substring(main.lastIndexOf('.') + 1));
  }

  /** Returns the {@code java} executable of this JVM. */
  public static Path javaProgram() {
    return Path.of(System.getProperty("java.home"), "bin", "java");
  }

  /** Appends arguments. */
  public Command with(Object... arguments) {
    for (Object argument : arguments) {
      if (argument instanceof Collection<?> several) {
        with(several.toArray());
      } else {
        words.add(argument.toString());
      }
    }
    return this;
  }

  /** Sets the name that error messages use; the default is the program or the main class. */
  public Command named(String name) {
    this.name = name;
    return this;
  }

  /** Runs the command under another one, such as a tracer. */
  public Command under(List<String> wrapper) {
    words.addAll(0, wrapper);
    return this;
  }

  /**
   * Ignores SIGINT and SIGHUP, which a terminal sends to all processes of a job, so that on Ctrl-C
   * the parent can stop its children in order.
   */
  public Command ignoringTerminalSignals() {
    return under(List.of("/bin/sh", "-c", "trap '' INT HUP; exec \"$@\"", "sh"));
  }

  /** Adds environment variables to those of this process. */
  public Command environment(Map<String, String> variables) {
    environment.putAll(variables);
    return this;
  }

  /** Withholds this process's environment variables that begin with {@code prefix}. */
  public Command withoutVariables(String prefix) {
    hiddenPrefixes.add(prefix);
    return this;
  }

  /** Sets the working directory. */
  public Command in(Path directory) {
    this.directory = directory;
    return this;
  }

  /** Appends all output to a file. Standard output can still be read line by line. */
  public Command logTo(Path log) {
    this.log = log;
    readsOutput = true;
    return this;
  }

  /** Appends all output to a file without reading it, for servers that log a lot. */
  public Command redirectTo(Path log) {
    this.log = log;
    readsOutput = false;
    return this;
  }

  /** Starts the process. The caller must close it. */
  public ChildProcess start() throws IOException {
    return new ChildProcess(name, builder().start(), log, null);
  }

  /**
   * Starts the process, and passes each line of its output to {@code listener} on a thread of its
   * own instead of queueing it. The caller must close the process.
   */
  public ChildProcess start(Consumer<String> listener) throws IOException {
    return new ChildProcess(name, builder().start(), log, listener);
  }

  /** Runs the process to its end, with empty input. */
  public Result run() throws IOException {
    Process process = builder().start();
    process.getOutputStream().close();
    try (InputStream output = process.getInputStream()) {
      String text = new String(output.readAllBytes(), UTF_8);
      return new Result(process.onExit().join().exitValue(), text);
    } finally {
      process.destroyForcibly();
    }
  }

  /**
   * Runs the process to its end, and returns its output.
   *
   * @throws IOException if its exit code is not 0; the message contains the output
   */
  public String runSuccessfully() throws IOException {
    Result result = run();
    if (result.exitCode() != 0) {
      throw new IOException(
          "%s: exit code %d: %s"
              .formatted(String.join(" ", words), result.exitCode(), result.output()));
    }
    return result.output();
  }

  private ProcessBuilder builder() {
    ProcessBuilder builder = new ProcessBuilder(List.copyOf(words));
    builder.environment().keySet().removeIf(v -> hiddenPrefixes.stream().anyMatch(v::startsWith));
    builder.environment().putAll(environment);
    if (directory != null) {
      builder.directory(directory.toFile());
    }
    if (log == null) {
      return builder.redirectErrorStream(true);
    }
    Redirect append = Redirect.appendTo(log.toFile());
    return builder.redirectError(append).redirectOutput(readsOutput ? Redirect.PIPE : append);
  }
}
