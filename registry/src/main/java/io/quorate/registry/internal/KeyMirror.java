package io.quorate.registry.internal;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Timers;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RangeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of all keys with a prefix. It reads them at one revision and watches from the next. If the
 * history that it needs is gone, it reads them again and tells only the differences. While etcd is
 * away it keeps what it has.
 *
 * <p>From time to time the revisions of all keys are compared with those in etcd: a copy that has
 * silently diverged is found, reported and renewed.
 *
 * <p>Used on the {@link EventLoop}.
 */
public final class KeyMirror implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(KeyMirror.class);
  private static final Retry PAUSES =
      new Retry(Duration.ofMillis(100), Duration.ofSeconds(5), Integer.MAX_VALUE, 1);
  private static final int PAGE_KEYS = 1_000;
  private static final Duration ON_THE_WAY = Duration.ofSeconds(1);
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** grpc-proxy does not tell its clients when it has lost their watch. */
  private static final Duration CHECK_BEHIND_PROXY = Duration.ofSeconds(20);

  /** What a copy tells. */
  public interface Listener {
    /**
     * Keys have changed together, between two states that etcd had.
     *
     * @param keys those that differ from before, in order; empty after the first reading of a
     *     prefix without keys
     */
    void changed(NavigableSet<ByteString> keys);

    /** Whether the copy follows etcd from now on; also told when the first reading fails. */
    void live(boolean isLive);

    /**
     * Reports that reading the keys has failed repeatedly, and on every member. Called after each
     * further failure.
     */
    default void unreadable() {}
  }

  private final EventLoop loop;
  private final EtcdClient client;
  private final Watches watches;
  private final ByteString prefix;
  private final ByteString end;
  private final Duration checkEvery;
  private final Listener listener;
  private NavigableMap<ByteString, KeyValue> keys = emptyKeys();

  /** The revision that the copy has; 0 before the first one. */
  private long revision;

  private boolean isLive;
  private boolean isFromListing;
  private int failures;
  private Watches.@Nullable Watcher watcher;
  private Timers.Timer next = () -> {};
  private boolean isClosed;

  /**
   * A copy, empty until {@link #begin}.
   *
   * @param checkEvery how often it is compared with etcd
   */
  public KeyMirror(
      EventLoop loop,
      EtcdClient client,
      Watches watches,
      ByteString prefix,
      Duration checkEvery,
      Listener listener) {
    this.loop = loop;
    this.client = client;
    this.watches = watches;
    this.prefix = prefix;
    this.end = afterPrefix(prefix);
    this.checkEvery = checkEvery;
    this.listener = listener;
  }

  private static NavigableMap<ByteString, KeyValue> emptyKeys() {
    return new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  }

  /** The first key after all those with a prefix, which must not be empty or end with 0xFF. */
  public static ByteString afterPrefix(ByteString prefix) {
    int last = prefix.size() - 1;
    return prefix
        .substring(0, last)
        .concat(ByteString.copyFrom(new byte[] {(byte) (prefix.byteAt(last) + 1)}));
  }

  /** Reads the keys for the first time. */
  public void begin() {
    read();
    reportIfFailing();
  }

  /** A read may wait for an election and for several members, but a disk cache should not. */
  private void reportIfFailing() {
    loop.after(
        ON_THE_WAY,
        () -> {
          if (isClosed || revision > 0) {
            return;
          }
          if (client.failures().isPresent()) {
            listener.live(false);
          } else {
            reportIfFailing();
          }
        });
  }

  /** The keys, by name. Changes with the copy. */
  public NavigableMap<ByteString, KeyValue> keys() {
    return Collections.unmodifiableNavigableMap(keys);
  }

  /** The revision that the keys are from; 0 before they were read. */
  public long revision() {
    return revision;
  }

  /**
   * Returns whether the prefix was found empty, as in an etcd that has lost its data, rather than
   * seen to become empty. A disk cache is then the only copy of what it had.
   */
  public boolean wasFoundEmpty() {
    return isFromListing && keys.isEmpty();
  }

  /** Whether it follows etcd. */
  public boolean isLive() {
    return isLive;
  }

  /** Returns the addresses and reasons of etcd's current failures; any thread. */
  public Optional<String> failures() {
    return client.failures();
  }

  private void read() {
    var unused =
        list(prefix, 0, false, emptyKeys())
            .whenComplete(
                (listed, failed) -> {
                  if (isClosed) {
                    return;
                  }
                  if (failed != null) {
                    readLater();
                    if (revision == 0) {
                      listener.live(false);
                    }
                    // One slow connection is not an outage.
                    if (failures >= 2) {
                      listener.unreadable();
                    }
                  } else {
                    failures = 0;
                    replace(listed);
                  }
                });
  }

  private void readLater() {
    failures++;
    next.cancel();
    next = loop.again(PAUSES, failures, this::read);
  }

  /**
   * Keys at one revision.
   *
   * @param revision of all of them
   */
  private record Listed(NavigableMap<ByteString, KeyValue> keys, long revision) {}

  /** Reads the keys from one on, page by page, all at the revision of the first page. */
  private CompletableFuture<Listed> list(
      ByteString from, long at, boolean isKeysOnly, NavigableMap<ByteString, KeyValue> before) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(from)
            .setRangeEnd(end)
            .setRevision(at)
            .setLimit(PAGE_KEYS)
            .setKeysOnly(isKeysOnly)
            .build();
    CompletableFuture<RangeResponse> page = client.call(KVGrpc.getRangeMethod(), request);
    return page.thenCompose(
        found -> {
          long revision = at == 0 ? found.getHeader().getRevision() : at;
          found.getKvsList().forEach(each -> before.put(each.getKey(), each));
          return found.getMore()
              ? list(before.lastKey().concat(ZERO), revision, isKeysOnly, before)
              : CompletableFuture.completedFuture(new Listed(before, revision));
        });
  }

  private void replace(Listed listed) {
    boolean isFirst = revision == 0;
    NavigableSet<ByteString> changed = differences(keys, listed.keys);
    keys = listed.keys;
    isFromListing = true;
    revision = listed.revision;
    if (isFirst || !changed.isEmpty()) {
      listener.changed(changed);
    }
    if (!isClosed) {
      watcher = watches.watch(prefix, end, revision + 1, new Follower());
      checkLater();
    }
  }

  private static NavigableSet<ByteString> differences(
      Map<ByteString, KeyValue> before, Map<ByteString, KeyValue> after) {
    NavigableSet<ByteString> changed =
        new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    before.forEach(
        (key, value) -> {
          if (!Objects.equals(after.get(key), value)) {
            changed.add(key);
          }
        });
    after.keySet().stream().filter(key -> !before.containsKey(key)).forEach(changed::add);
    return changed;
  }

  private final class Follower implements Watches.Listener {
    /** The events that wait until the copy has been verified after an outage; otherwise null. */
    private @Nullable List<List<Event>> held;

    private int connections;

    @Override
    public void changed(List<Event> events) {
      if (held != null) {
        held.add(events);
        return;
      }
      isFromListing = false;
      NavigableSet<ByteString> changed =
          new TreeSet<>(ByteString.unsignedLexicographicalComparator());
      for (Event each : events) {
        KeyValue now = each.getKv();
        if (each.getType() == Event.EventType.DELETE) {
          if (changed.contains(now.getKey()) && now.getModRevision() > revision) {
            // An instance that drained and left must not look like one that crashed.
            listener.changed(new TreeSet<>(changed));
            changed.clear();
          }
          keys.remove(now.getKey());
        } else {
          keys.put(now.getKey(), now);
        }
        changed.add(now.getKey());
        revision = now.getModRevision();
      }
      listener.changed(changed);
    }

    @Override
    public void connected(boolean isConnected) {
      connections++;
      if (isConnected && watches.isProxied()) {
        checkLater();
      }
      if (!isConnected && held == null) {
        held = new ArrayList<>();
      }
      if (!isConnected || held == null) {
        isLive = isConnected;
        listener.live(isConnected);
      }
    }

    /** Events apply to this copy only if etcd had the same keys and values at its revision. */
    @Override
    public void resumed() {
      int connection = connections;
      Watches.Watcher resumed = requireNonNull(watcher);
      var unused =
          list(prefix, revision, false, emptyKeys())
              .whenComplete(
                  (listed, failed) -> {
                    if (isClosed || connection != connections || !resumed.equals(watcher)) {
                      return;
                    }
                    if (failed == null && listed.keys.equals(keys)) {
                      List<List<Event>> missed = requireNonNull(held);
                      held = null;
                      connected(true);
                      missed.stream().takeWhile(each -> !isClosed).forEach(this::changed);
                      return;
                    }
                    if (failed == null) {
                      log.error(
                          "registry.etcd.rewound prefix={} revision={}: etcd has another history,"
                              + " and fencing tokens may repeat",
                          prefix.toStringUtf8(),
                          revision);
                    }
                    resumed.close();
                    lost("not verified after an outage");
                  });
    }

    @Override
    public void lost(String why) {
      log.info("registry.keys.read prefix={} why={}", prefix.toStringUtf8(), why);
      watcher = null;
      readLater();
    }
  }

  private void checkLater() {
    next.cancel();
    boolean isShortened = watches.isProxied() && checkEvery.compareTo(CHECK_BEHIND_PROXY) > 0;
    next = loop.after(isShortened ? CHECK_BEHIND_PROXY : checkEvery, this::check);
  }

  /**
   * Compares the revisions of all keys with those in etcd. A difference may be on its way here; if
   * nothing has come after a while, it never will.
   */
  private void check() {
    if (!isLive) {
      checkLater();
      return;
    }
    var unused =
        list(prefix, 0, true, emptyKeys())
            .whenComplete(
                (listed, failed) -> {
                  if (isClosed || watcher == null) {
                    return;
                  }
                  if (failed != null || revisions(listed.keys).equals(revisions(keys))) {
                    checkLater();
                  } else if (revision > listed.revision) {
                    checkThen();
                  } else {
                    long at = revision;
                    next = loop.after(ON_THE_WAY, () -> checkAgain(at, listed.keys.size()));
                  }
                });
  }

  private void checkAgain(long at, int etcd) {
    if (!isLive) {
      checkLater();
    } else if (revision == at) {
      diverged(etcd);
    } else {
      checkThen();
    }
  }

  /** Keys change all the time: compares them with those that etcd had at the same revision. */
  private void checkThen() {
    Map<ByteString, Long> here = revisions(keys);
    var unused =
        list(prefix, revision, true, emptyKeys())
            .whenComplete(
                (listed, failed) -> {
                  if (isClosed || watcher == null) {
                    return;
                  }
                  if (failed != null || revisions(listed.keys).equals(here)) {
                    checkLater(); // Compacted meanwhile, or not reachable: the next time again.
                  } else {
                    diverged(listed.keys.size());
                  }
                });
  }

  private void diverged(int etcd) {
    if (watcher == null) {
      return;
    }
    client.reports().diverged();
    log.error(
        "registry.keys.diverged prefix={} revision={} here={} etcd={}",
        prefix.toStringUtf8(),
        revision,
        keys.size(),
        etcd);
    watcher.close();
    watcher = null;
    read();
  }

  private static Map<ByteString, Long> revisions(Map<ByteString, KeyValue> keys) {
    Map<ByteString, Long> revisions = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    keys.forEach((key, value) -> revisions.put(key, value.getModRevision()));
    return revisions;
  }

  /** Ends it; nothing is told any more. */
  @Override
  public void close() {
    isClosed = true;
    next.cancel();
    if (watcher != null) {
      watcher.close();
    }
  }
}
