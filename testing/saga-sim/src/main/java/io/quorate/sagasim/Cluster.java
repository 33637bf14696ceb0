package io.quorate.sagasim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.runtime.CoordinatorStoppedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps the replicas running on the deployed release, and routes requests to them. */
final class Cluster {
  private final EventLoop events;
  private final List<Replica> replicas = new ArrayList<>();
  private final BiFunction<String, Release, Replica> factory;
  private int started;
  private int newestVersion = 1;
  private int openRequests;
  private @Nullable Release target;

  Cluster(EventLoop events, BiFunction<String, Release, Replica> factory) {
    this.events = events;
    this.factory = factory;
  }

  void start(int size, Release first) {
    target = first;
    for (int i = 0; i < size; i++) {
      replicas.add(launch(first));
      supervise(i);
    }
    replaceOutdated();
  }

  /** Begins a rolling deployment, which replaces one that is still in progress. */
  void deploy(Release release) {
    events.note(
        "cluster",
        release.version < target().version ? Occurrence.DOWNGRADE : Occurrence.UPGRADE,
        release.toString());
    target = release;
    newestVersion = Math.max(newestVersion, release.version);
  }

  Release target() {
    return requireNonNull(target);
  }

  /** Returns the highest version that was ever deployed. */
  int newestVersion() {
    return newestVersion;
  }

  boolean isRolledOut() {
    return replicas.stream().allMatch(each -> each.isResponsive() && each.release.equals(target));
  }

  boolean hasOpenRequests() {
    return openRequests > 0;
  }

  private Replica launch(Release release) {
    started++;
    Replica replica = factory.apply("r" + started + "-v" + release.version, release);
    replica.process.execute(replica::start);
    return replica;
  }

  private void supervise(int index) {
    if (replicas.get(index).process.isDead()) {
      replicas.set(index, launch(target()));
    }
    events.after(events.millis(100, 2_000), () -> supervise(index));
  }

  private void replaceOutdated() {
    pick(each -> !each.release.equals(target)).ifPresent(Replica::stop);
    events.blockingAfter(events.millis(200, 5_000), this::replaceOutdated);
  }

  Optional<Replica> pick(Predicate<Replica> filter) {
    List<Replica> eligible =
        replicas.stream().filter(Replica::isResponsive).filter(filter).toList();
    return eligible.isEmpty() ? Optional.empty() : Optional.of(events.random.pick(eligible));
  }

  /** Repeats a request on random replicas, until an attempt returns true and its replica lives. */
  void request(Duration delay, Predicate<Replica> attempt) {
    openRequests++;
    events.blockingAfter(
        delay,
        () -> {
          if (pick(any -> true).filter(replica -> succeeds(replica, attempt)).isEmpty()) {
            request(events.millis(100, 3_000), attempt);
          }
          openRequests--;
        });
  }

  private static boolean succeeds(Replica replica, Predicate<Replica> attempt) {
    try {
      return attempt.test(replica) && !replica.process.isDead();
    } catch (LogUnavailableException
        | IndeterminateException
        | CoordinatorStoppedException retriable) {
      return false;
    } catch (RuntimeException unexpected) {
      if (replica.process.isDead()) {
        return false;
      }
      throw unexpected;
    }
  }
}
