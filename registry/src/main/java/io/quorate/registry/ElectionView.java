package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.KeyValue;
import io.quorate.registry.internal.EventLoop;
import io.quorate.registry.internal.KeyMirror;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Observes the current leader of an election, without being a candidate.
 *
 * <p><b>Threads.</b> Thread-safe; no method waits for etcd.
 */
public final class ElectionView implements AutoCloseable {
  /**
   * The leader of an election.
   *
   * @param value the value that it passed to {@link Registry#campaign}, such as its address
   * @param token its fencing token, which is greater than that of all earlier leaders
   */
  public record Leader(String value, long token) {}

  private final EventLoop loop;
  private final KeyMirror mirror;
  private final Listeners<Optional<Leader>> listeners;
  private volatile boolean isKnown;
  private volatile Optional<Leader> leader = Optional.empty();

  ElectionView(EventLoop loop, Executor executor, Function<KeyMirror.Listener, KeyMirror> mirrors) {
    this.loop = loop;
    listeners = new Listeners<>(executor);
    mirror = mirrors.apply(new ChangeListener());
  }

  void begin() {
    mirror.begin();
  }

  /** Returns the last known leader; empty if there is none, or etcd has not been reached yet. */
  public Optional<Leader> leader() {
    return leader;
  }

  /**
   * Calls a listener with the current leader and after each change. A listener that is slower than
   * the changes gets only the latest.
   *
   * @return removes the listener
   */
  public AutoCloseable onChange(Consumer<? super Optional<Leader>> listener) {
    return listeners.add(loop, listener, () -> isKnown ? leader : null);
  }

  private final class ChangeListener implements KeyMirror.Listener {
    @Override
    public void changed(NavigableSet<ByteString> keys) {
      Optional<Leader> now =
          mirror.keys().values().stream()
              .min(Comparator.comparingLong(KeyValue::getCreateRevision))
              .map(key -> new Leader(key.getValue().toStringUtf8(), key.getCreateRevision()));
      boolean isSame = isKnown && now.equals(leader);
      leader = now;
      isKnown = true;
      if (!isSame) {
        listeners.dispatch(now);
      }
    }

    @Override
    public void live(boolean isLive) {
      // The view keeps the last known leader during an outage.
    }
  }

  /** Closes the view; its listeners are not called any more. Idempotent. */
  @Override
  public void close() {
    listeners.close();
    loop.execute(mirror::close);
  }
}
