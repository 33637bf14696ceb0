package io.quorate.compatibility.stored;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.mysql.cj.jdbc.MysqlDataSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * The environment of a {@link Store}: the locations of its data, the facts that the reader reports,
 * and the values that the writer passes to the reader.
 */
public final class Fixture implements AutoCloseable {
  /** A timeout or deadline that no test reaches. */
  public static final Duration LONG = Duration.ofMinutes(50);

  /** Whether this is the writer's JVM. */
  public final boolean isWriting;

  /** The store's files. The reader gets a copy, which it may change. */
  public final Path directory;

  private final String postgresUrl;
  private final String mysqlUrl;
  private final Queue<String> facts = new ConcurrentLinkedQueue<>();
  private final Queue<String> calls = new ConcurrentLinkedQueue<>();
  private final Semaphore stalled = new Semaphore(0);
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  Fixture(boolean isWriting, Path directory, String postgresUrl, String mysqlUrl) {
    this.isWriting = isWriting;
    this.directory = directory;
    this.postgresUrl = postgresUrl;
    this.mysqlUrl = mysqlUrl;
  }

  /** Returns the store's PostgreSQL database. */
  public PGSimpleDataSource postgres() {
    var source = new PGSimpleDataSource();
    source.setURL(postgresUrl);
    return source;
  }

  /** Returns the store's MySQL database. */
  public MysqlDataSource mysql() {
    var source = new MysqlDataSource();
    source.setURL(mysqlUrl);
    return source;
  }

  /** Returns a reader's fixture with an empty database on each server. */
  public static Fixture empty(Path directory) throws Exception {
    return new Fixture(
        false, directory, FrozenStore.newPostgresDatabase(), FrozenStore.newMySqlDatabase());
  }

  /** Encodes text in UTF-8. */
  public static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** Saves a value of the writer that the reader cannot compute, such as a generated ID. */
  public void remember(String name, Object value) {
    if (isWriting) {
      try {
        Files.writeString(remembered(), name + " " + value + "\n", CREATE, APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Returns the last value that the writer has saved under a name. */
  public String recall(String name) throws IOException {
    return Files.readAllLines(remembered()).reversed().stream()
        .filter(line -> line.startsWith(name + " "))
        .findFirst()
        .orElseThrow()
        .substring(name.length() + 1);
  }

  private Path remembered() {
    return directory.resolve("remembered.txt");
  }

  /** Reports a fact, whose words are joined with spaces. Byte arrays are shown as text. */
  public void report(@Nullable Object... words) {
    facts.add(line(words));
  }

  /** Reports the type of the exception that an action throws. */
  public void reportFailure(String label, ThrowingCallable action) {
    Throwable thrown = catchThrowable(action);
    report(label, thrown == null ? "succeeds" : thrown.getClass().getSimpleName());
  }

  /** Records a call to a participant, from any thread. The line starts with the key of the call. */
  public void called(String key, @Nullable Object... words) {
    calls.add(key + " " + line(words));
  }

  /** Waits until this many calls are recorded. */
  public void awaitCalls(int count) {
    await("calls").until(() -> calls.size() >= count);
  }

  /** Reports the recorded calls in the order of their keys. */
  public void reportCalls() {
    calls.stream().sorted().forEach(call -> report("call", call));
  }

  List<String> facts() {
    return List.copyOf(facts);
  }

  private static String line(@Nullable Object... words) {
    return Arrays.stream(words)
        .map(word -> word instanceof byte[] text ? new String(text, UTF_8) : String.valueOf(word))
        .filter(word -> !word.isEmpty())
        .collect(joining(" "));
  }

  /** In the writer, blocks the calling thread until the JVM halts if the condition holds. */
  public void stallIf(boolean condition) {
    if (isWriting && condition) {
      stalled.release();
      new Semaphore(0).acquireUninterruptibly();
    }
  }

  /** Waits until this many further threads have stalled. */
  public void awaitStalled(int threads) {
    await("stalled threads").until(() -> stalled.tryAcquire(threads));
  }

  /** Closes the resource after the reader has finished. */
  public <T extends AutoCloseable> T closing(T resource) {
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
