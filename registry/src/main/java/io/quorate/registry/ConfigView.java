package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.registry.internal.EventLoop;
import io.quorate.registry.internal.KeyMirror;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows a configuration as one value, and follows it. Entries that were changed together arrive
 * together. If they are not valid, or etcd is away, the last valid value stays.
 *
 * <p><b>Threads.</b> All methods may be called by any thread; none waits for etcd.
 *
 * @param <T> the type of the value
 */
public final class ConfigView<T> implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ConfigView.class);

  private final EventLoop loop;
  private final String name;
  private final int prefixBytes;
  private final ConfigReader<T> reader;
  private final KeyMirror mirror;
  private final Executor executor;
  private final Listeners<ConfigSnapshot<T>> listeners;
  private final Results results;
  private final Consumer<ConfigView<T>> closed;
  private final CompletableFuture<ConfigSnapshot<T>> first = new CompletableFuture<>();
  private volatile ConfigSnapshot<T> current =
      new ConfigSnapshot<>(Optional.empty(), 0, Optional.empty());

  /** Ends with the last read that was begun. Each change is read: any may be the last valid one. */
  private CompletableFuture<Void> reads = CompletableFuture.completedFuture(null);

  ConfigView(
      EventLoop loop,
      Executor executor,
      String name,
      int prefixBytes,
      ConfigReader<T> reader,
      Function<KeyMirror.Listener, KeyMirror> mirrors,
      Consumer<ConfigView<T>> closed) {
    this.loop = loop;
    this.name = name;
    this.prefixBytes = prefixBytes;
    this.reader = reader;
    this.executor = executor;
    this.closed = closed;
    listeners = new Listeners<>(executor);
    results = new Results(loop, executor);
    mirror = mirrors.apply(new Follower());
  }

  void begin() {
    mirror.begin();
  }

  /** The configuration as it is known now. */
  public ConfigSnapshot<T> current() {
    return current;
  }

  /** Completes with the first snapshot that was read from etcd. */
  public CompletableFuture<ConfigSnapshot<T>> first() {
    return results.of(first);
  }

  /**
   * Calls a listener with the present snapshot and after each change; one that is slower than the
   * changes gets only the latest.
   *
   * @return ends the calls
   */
  public AutoCloseable onChange(Consumer<? super ConfigSnapshot<T>> listener) {
    return listeners.add(loop, listener, () -> first.isDone() ? current : null);
  }

  /** Runs where listeners do: the reader is a user's, and may take long. */
  private void read(long revision, Map<String, String> entries) {
    ConfigSnapshot<T> found;
    try {
      found = new ConfigSnapshot<>(Optional.of(reader.read(entries)), revision, Optional.empty());
    } catch (Exception | Error invalid) {
      log.error("registry.config.rejected name={} revision={}", name, revision, invalid);
      found =
          new ConfigSnapshot<>(
              Optional.empty(), revision, Optional.of(String.valueOf(invalid.getMessage())));
    }
    ConfigSnapshot<T> next = found;
    loop.execute(() -> publish(next));
  }

  /**
   * The last valid value is known only here: one that was read just before may still be on its way.
   */
  private void publish(ConfigSnapshot<T> found) {
    current =
        found.rejected().isEmpty()
            ? found
            : new ConfigSnapshot<>(current.value(), current.revision(), found.rejected());
    first.complete(current);
    listeners.tell(current);
  }

  private final class Follower implements KeyMirror.Listener {
    @Override
    public void changed(NavigableSet<ByteString> keys) {
      Map<String, String> entries = new TreeMap<>();
      mirror
          .keys()
          .forEach(
              (key, value) ->
                  entries.put(
                      key.substring(prefixBytes).toStringUtf8(), value.getValue().toStringUtf8()));
      long revision = mirror.revision();
      reads = reads.thenRunAsync(() -> read(revision, entries), executor);
    }

    @Override
    public void live(boolean isLive) {
      // The last valid value stays.
    }
  }

  /** Ends the view; its listeners are not called any more. Idempotent. */
  @Override
  public void close() {
    closed.accept(this);
    listeners.close();
    loop.execute(
        () -> {
          mirror.close();
          first.completeExceptionally(new IllegalStateException("view: closed"));
        });
  }
}
