package io.quorate.benchmarks.kit;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The entry point of a measured process.
 *
 * <p>The parent sends one request per line: {@value #WARM}, {@value #DONE}, or the {@link Load} of
 * a turn (one short measurement). The responses go to standard output, and the subject's own output
 * to standard error. The process exits immediately when its input is closed, so that it never
 * outlives the parent.
 */
public final class ForkMain {
  /** Reports that the subject is open and accepts requests. */
  public static final String READY = "ready";

  /**
   * Requests a warm-up interval. The response is this prefix, followed by the CPU time that the JIT
   * compilers have used since the previous interval, in nanoseconds.
   */
  public static final String WARM = "warm ";

  /** The duration of one warm-up interval, also called a slice. */
  public static final Duration SLICE = Duration.ofSeconds(1);

  /** The prefix of a response that contains an encoded {@link Sample}. */
  public static final String SAMPLE = "sample ";

  /**
   * Requests the verification of the subject's work, and prefixes the response if that passes. The
   * subject's {@link Reading}s follow.
   */
  public static final String DONE = "done";

  /** The time that units of work in flight may take to finish after a measurement ends. */
  private static final Duration GRACE = Duration.ofSeconds(20);

  private static final int EXIT_FAILED = 1;
  private static final int EXIT_INPUT_CLOSED = 3;

  private ForkMain() {}

  /** Executes a {@link ForkSpec}. Exits with 0 on success and with 1 on failure. */
  public static void main(String[] arguments) {
    PrintStream parent =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    BlockingQueue<String> requests = new LinkedBlockingQueue<>();
    Thread.ofPlatform().daemon().name("parent-watch").start(() -> readUntilClosed(requests));
    int exit = 0;
    try {
      run(ForkSpec.parse(List.of(arguments)), requests, parent);
      parent.println(DONE);
    } catch (Throwable failed) {
      failed.printStackTrace();
      exit = EXIT_FAILED;
    }
    // Exit explicitly, because subjects may leave non-daemon threads running.
    System.exit(exit);
  }

  private static void run(ForkSpec spec, BlockingQueue<String> requests, PrintStream parent)
      throws Exception {
    try (Subject subject = open(spec)) {
      LoadGenerator generator = new LoadGenerator(subject, spec.database(), GRACE);
      switch (spec.task()) {
        case ForkSpec.Measure measure -> {
          parent.println(READY);
          while (true) {
            parent.println(respond(requests.take(), measure, subject, generator));
          }
        }
        case ForkSpec.Count count -> generator.count(count.operations());
      }
      generator.requireAllApplied();
    }
  }

  private static String respond(
      String request, ForkSpec.Measure task, Subject subject, LoadGenerator generator)
      throws Exception {
    if (request.equals(WARM)) {
      return WARM + generator.warmUpSlice(task);
    }
    if (request.equals(DONE)) {
      generator.requireAllApplied();
      return DONE + Reading.encode(subject.readings());
    }
    Load load = Load.parse(request);
    Sample sample =
        generator.measure(
            load, load instanceof Load.Cold ? Duration.ZERO : task.warmup(), task.measured());
    generator.drain();
    return SAMPLE + sample.encoded();
  }

  /**
   * Instantiates the subject by reflection, because its class may be on this process's class path
   * only.
   */
  static Subject open(ForkSpec spec) throws Exception {
    try {
      return Class.forName(spec.subject())
          .asSubclass(Subject.class)
          .getDeclaredConstructor(SubjectContext.class)
          .newInstance(spec.context());
    } catch (InvocationTargetException failed) {
      throw new IllegalStateException(spec.subject() + " failed to start", failed.getCause());
    }
  }

  private static void readUntilClosed(BlockingQueue<String> requests) {
    try (BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        requests.add(line);
      }
    } catch (IOException brokenPipe) {
      // Treated as the end of input.
    }
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().halt(EXIT_INPUT_CLOSED);
  }
}
