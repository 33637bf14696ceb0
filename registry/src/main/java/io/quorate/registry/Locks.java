package io.quorate.registry;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.core.time.Timers;
import io.quorate.registry.internal.EtcdClient;
import io.quorate.registry.internal.EventLoop;
import io.quorate.registry.internal.KeyMirror;
import io.quorate.registry.internal.LeaseKeeper;
import io.quorate.registry.internal.Watches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The locks and election candidacies of a registry. Any thread, unless a method says otherwise. */
final class Locks {
  private static final Logger log = LoggerFactory.getLogger(Locks.class);
  private static final int NAME_CHARS_MAX = 200;

  /** How often an attempt whose wait is over checks whether all members have failed. */
  private static final Duration POLL = Duration.ofMillis(50);

  private final EventLoop loop;
  private final EtcdClient client;
  private final Watches watches;
  private final LeaseKeeper lease;
  private final Results results;
  private final RegistryMetrics metrics;
  private final Registry.RandomIds ids;

  /** How long an attempt waits for etcd's verdict after its own wait is over. */
  private final Duration grace;

  /** Every place whose key may exist; used on the loop. */
  private final List<WaitQueue> places = new ArrayList<>();

  private record Holder(Thread thread, HeldLock lock) {}

  /** The locks that blocking calls have acquired, by prefix. */
  private final Map<ByteString, Holder> holders = new ConcurrentHashMap<>();

  private boolean isClosed;

  /**
   * Creates an instance without locks.
   *
   * @param timeout of a request to etcd
   */
  Locks(
      EventLoop loop,
      EtcdClient client,
      Watches watches,
      LeaseKeeper lease,
      Results results,
      RegistryMetrics metrics,
      Registry.RandomIds ids,
      Duration timeout) {
    this.loop = loop;
    this.client = client;
    this.watches = watches;
    this.lease = lease;
    this.results = results;
    this.metrics = metrics;
    this.ids = ids;
    // Every member but one may hang, and the last needs a login, a lease and two transactions.
    grace = timeout.multipliedBy(client.members() + 3);
  }

  /**
   * Returns the segment of the keys for the name of a lock or an election. Slashes are escaped,
   * because the keys of {@code a/b} would otherwise be in the queue of {@code a}.
   */
  static String segment(String field, String name) {
    if (requireNonNull(name, field).isBlank()
        || name.length() > NAME_CHARS_MAX
        || name.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "%s: '%s' (expected: 1 to %d characters, not blank and without control characters)"
              .formatted(field, name, NAME_CHARS_MAX));
    }
    return name.replace("%", "%25").replace("/", "%2F");
  }

  /** Joins a queue, and waits without a limit. Cancelling the result leaves the queue. */
  CompletableFuture<HeldLock> acquire(ByteString prefix, ByteString value) {
    Attempt attempt = new Attempt(prefix, value);
    loop.execute(attempt::start);
    return attempt.held;
  }

  /**
   * Joins a queue for a limited time.
   *
   * @return is cancelled if another holder has the lock after the wait; fails with a {@link
   *     RegistryUnavailableException} if that is unknown
   */
  CompletableFuture<HeldLock> acquire(String name, ByteString prefix, Duration wait) {
    Attempt attempt = new Attempt(prefix, ByteString.EMPTY);
    loop.execute(() -> attempt.start(name, wait));
    return attempt.held;
  }

  /** Implements {@link Registry#lock(String, Duration)}. */
  Optional<HeldLock> await(String name, ByteString prefix, Duration wait)
      throws InterruptedException {
    Holder holder = holders.get(prefix);
    if (holder != null && holder.thread.equals(Thread.currentThread()) && holder.lock.isHeld()) {
      if (wait.isPositive()) {
        log.warn("registry.lock.not_reentrant name={} thread={}", name, holder.thread.getName());
      }
      return Optional.empty();
    }
    CompletableFuture<HeldLock> result =
        metrics.traced("lock", name, () -> acquire(name, prefix, wait));
    try {
      HeldLock lock = result.get();
      Holder self = new Holder(Thread.currentThread(), lock);
      holders.put(prefix, self);
      var unused = lock.place().left().thenRun(() -> holders.remove(prefix, self));
      return Optional.of(lock);
    } catch (CancellationException heldByAnother) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      result.cancel(false);
      var unused = result.thenAccept(HeldLock::close); // It may have been acquired just now.
      throw interrupted;
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof RegistryUnavailableException unavailable) {
        // A new exception, for the stack trace of the caller.
        throw new RegistryUnavailableException(String.valueOf(unavailable.getMessage()));
      }
      throw new IllegalStateException("lock: " + name, failed.getCause());
    }
  }

  /** Returns the keys of all places in queues. On the loop. */
  Stream<ByteString> keys() {
    return places.stream().map(WaitQueue::key);
  }

  /** Reports a new lease: the keys of the previous one are gone. On the loop. */
  void leaseReplaced() {
    List.copyOf(places).forEach(WaitQueue::leaseReplaced);
  }

  /** Releases all locks and leaves all queues. On the loop. */
  void close() {
    isClosed = true;
    List.copyOf(places).forEach(each -> each.leave(closed()));
  }

  private static IllegalStateException closed() {
    return new IllegalStateException("registry: closed");
  }

  /** One request for a lock. Apart from its constructor, used on the loop. */
  private final class Attempt {
    final CompletableFuture<HeldLock> held = new CompletableFuture<>();
    private final ByteString prefix;
    private final WaitQueue place;
    private Timers.Timer timer = () -> {};

    Attempt(ByteString prefix, ByteString value) {
      this.prefix = prefix;
      String name = Long.toHexString(ids.next());
      place =
          new WaitQueue(
              loop, client, watches, lease, prefix, KeyMirror.afterPrefix(prefix), name, value);
      metrics.entered(place);
      var unused = place.owned().whenComplete(this::decided);
      var unusedToo =
          held.whenComplete(
              (lock, failed) -> {
                if (failed != null) {
                  leave();
                }
              });
    }

    private void decided(@Nullable Long token, @Nullable Throwable failed) {
      timer.cancel();
      if (token != null) {
        HeldLock lock = new HeldLock(results, client, place, token, this::leave);
        results.tell(
            () -> {
              if (!held.complete(lock)) {
                leave();
              }
            });
      } else if (failed instanceof CancellationException) {
        // The key goes first: it would make the next try-lock of a free lock fail.
        var unused = place.left().thenRun(() -> results.tell(() -> held.cancel(false)));
      } else {
        results.tell(() -> held.completeExceptionally(requireNonNull(failed)));
      }
    }

    /** Any thread. */
    private void leave() {
      loop.execute(() -> place.leave(new CancellationException()));
    }

    void start() {
      if (isClosed) {
        place.leave(closed());
        return;
      }
      places.add(place);
      var unused = place.left().thenRun(() -> places.remove(place));
      place.enter();
    }

    void start(String name, Duration wait) {
      long startNanos = loop.nanos();
      // A lock that this process has just released must not count as held.
      CompletableFuture<?>[] releases =
          places.stream()
              .filter(each -> each.isOver() && each.key().startsWith(prefix))
              .map(WaitQueue::left)
              .toArray(CompletableFuture<?>[]::new);
      var unused = CompletableFuture.allOf(releases).thenRun(this::start);
      if (place.owned().isDone()) {
        return;
      }
      if (wait.isPositive()) {
        timer = loop.after(wait, () -> expire(name, startNanos));
      } else {
        expire(name, startNanos);
      }
    }

    /** The wait is over: the attempt ends as soon as it is known whether the lock is free. */
    private void expire(String name, long startNanos) {
      place.leaveWhenBlocked();
      awaitVerdict(name, startNanos, loop.nanos());
    }

    private void awaitVerdict(String name, long startNanos, long expiredNanos) {
      if (place.owned().isDone()) {
        return;
      }
      if (place.isDenied()) {
        place.leave(
            new RegistryUnavailableException(
                "lock: '%s' was not acquired: PERMISSION_DENIED (expected: a user who may read and write %s)"
                    .formatted(name, prefix.toStringUtf8())));
      } else if (client.haveAllFailedSince(startNanos)
          || Duration.ofNanos(loop.nanos() - expiredNanos).compareTo(grace) >= 0) {
        place.leave(
            new RegistryUnavailableException(
                "lock: '%s' was not acquired, because etcd is unavailable (%s)"
                    .formatted(name, client.failures().orElse("no response"))));
      } else {
        timer = loop.after(POLL, () -> awaitVerdict(name, startNanos, expiredNanos));
      }
    }
  }
}
