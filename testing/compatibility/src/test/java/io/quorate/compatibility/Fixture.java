package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a {@link Store}: the locations of its data, and the values that the writer
 * passes to the reader. The writer is a child JVM on an earlier release, and the reader is the
 * test's JVM on the current classes.
 */
final class Fixture implements AutoCloseable {
  /** A timeout or deadline that no test reaches. */
  static final Duration LONG = Duration.ofMinutes(50);

  private static final Pattern REMEMBERED = Pattern.compile("(?m)^remember (\\S+) (.*)$");

  final boolean isWriting;
  final Path directory;
  final String postgresUrl;
  final String mysqlUrl;

  /** Loopback ports that stay reserved until the reader has finished. */
  final List<Integer> ports;

  /** The first of {@link #ports}. */
  final int port;

  private final Map<String, String> remembered = new HashMap<>();
  private final Queue<String> report = new ConcurrentLinkedQueue<>();
  private final Queue<String> calls = new ConcurrentLinkedQueue<>();
  private final Semaphore stalled = new Semaphore(0);
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  Fixture(boolean isWriting, Path directory, String postgresUrl, String mysqlUrl, int... ports) {
    this.isWriting = isWriting;
    this.directory = directory;
    this.postgresUrl = postgresUrl;
    this.mysqlUrl = mysqlUrl;
    this.ports = Arrays.stream(ports).boxed().toList();
    this.port = ports[0];
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** Prints a value of the writer that varies between runs, such as a time. */
  void remember(String name, Object value) {
    if (isWriting) {
      System.out.println("remember " + name + " " + value);
    }
  }

  /** Takes the remembered values from the output of the writer. */
  void load(String output) {
    REMEMBERED.matcher(output).results().forEach(m -> remembered.put(m.group(1), m.group(2)));
  }

  String recall(String name) {
    return requireNonNull(remembered.get(name), name);
  }

  /** Adds a line to the report. Byte arrays are shown as text. */
  void report(@Nullable Object... words) {
    report.add(line(words));
  }

  /** Reports the type of the exception that an action throws. */
  void reportFailure(String label, ThrowingCallable action) {
    Throwable thrown = catchThrowable(action);
    report(label, thrown == null ? "succeeds" : thrown.getClass().getSimpleName());
  }

  /** Records a call to a participant, from any thread. The line starts with the key of the call. */
  void called(String key, @Nullable Object... words) {
    calls.add(key + " " + line(words));
  }

  void awaitCalls(int count) {
    await("calls").until(() -> calls.size() >= count);
  }

  /** Reports the recorded calls in the order of their keys. */
  void reportCalls() {
    calls.stream().sorted().forEach(call -> report("call", call));
  }

  List<String> lines() {
    return List.copyOf(report);
  }

  private static String line(@Nullable Object... words) {
    return Arrays.stream(words)
        .map(word -> word instanceof byte[] text ? new String(text, UTF_8) : String.valueOf(word))
        .filter(word -> !word.isEmpty())
        .collect(joining(" "));
  }

  /** In the writer, blocks the calling thread until the JVM halts if the condition holds. */
  void stallIf(boolean condition) {
    if (isWriting && condition) {
      stalled.release();
      new Semaphore(0).acquireUninterruptibly();
    }
  }

  /** Waits until this many further threads have stalled. */
  void awaitStalled(int threads) {
    await("stalled threads").until(() -> stalled.tryAcquire(threads));
  }

  /** Closes the resource after the reader has finished. */
  <T extends AutoCloseable> T closing(T resource) {
    resources.push(resource);
    return resource;
  }

  @Override
  public void close() throws Exception {
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }
}
