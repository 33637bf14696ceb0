package io.quorate.sagasim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.runtime.CoordinatorStoppedException;
import io.quorate.sagasim.Workload.Deployment;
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
  private final Scenario scenario;
  private final List<Replica> launched = new ArrayList<>();
  private final List<Replica> replicas = new ArrayList<>();
  private final BiFunction<String, Deployment, Replica> factory;
  private int newestVersion = 1;
  private int openRequests;
  private @Nullable Deployment target;

  Cluster(EventLoop events, Scenario scenario, BiFunction<String, Deployment, Replica> factory) {
    this.events = events;
    this.scenario = scenario;
    this.factory = factory;
  }

  void start(Deployment first) {
    target = first;
    for (int i = 0; i < scenario.replicas(); i++) {
      replicas.add(launch(first));
      supervise(i);
    }
    replaceOutdated();
  }

  /** Begins a rolling deployment, which replaces one that is still in progress. */
  void deploy(Deployment deployment) {
    int change = deployment.version() - target().version();
    events.note(
        "cluster",
        change == 0 ? Occurrence.RESTART : change < 0 ? Occurrence.DOWNGRADE : Occurrence.UPGRADE,
        "version " + deployment.version());
    target = deployment;
    newestVersion = Math.max(newestVersion, deployment.version());
  }

  Deployment target() {
    return requireNonNull(target);
  }

  /** Returns the highest version that was ever deployed. */
  int newestVersion() {
    return newestVersion;
  }

  boolean isRolledOut() {
    long current =
        replicas.stream().filter(each -> each.isResponsive() && !isOutdated(each)).count();
    return current == (scenario.isExclusive() ? 1 : replicas.size());
  }

  private boolean isOutdated(Replica replica) {
    return !replica.deployment.equals(target) || replica.isReplaced();
  }

  List<AutoCloseable> coordinators() {
    return replicas.stream()
        .filter(Replica::isResponsive)
        .map(each -> each.coordinator(AutoCloseable.class))
        .toList();
  }

  /** Closes the coordinators that the run has left open. */
  void discard() {
    launched.forEach(Replica::discard);
  }

  boolean hasOpenRequests() {
    return openRequests > 0;
  }

  private Replica launch(Deployment deployment) {
    Replica replica =
        factory.apply("r" + (launched.size() + 1) + "-v" + deployment.version(), deployment);
    launched.add(replica);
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
    pick(this::isOutdated).ifPresent(Replica::stop);
    events.blockingAfter(events.millis(200, 5_000), this::replaceOutdated);
  }

  Optional<Replica> pick(Predicate<Replica> filter) {
    List<Replica> eligible =
        replicas.stream().filter(Replica::isResponsive).filter(filter).toList();
    return eligible.isEmpty() ? Optional.empty() : Optional.of(events.random.pick(eligible));
  }

  /**
   * Retries a request on random replicas, until an attempt returns true without its replica having
   * crashed.
   */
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
    } catch (RuntimeException failure) {
      if (replica.process.isDead() || isRetriable(failure)) {
        return false;
      }
      throw failure;
    }
  }

  /**
   * Returns whether a client should retry after this failure. That includes a transaction that the
   * coordinator could not load; {@link ReplicaChecker} checks separately that an injected fault was
   * the cause.
   */
  static boolean isRetriable(@Nullable Throwable failure) {
    return failure instanceof LogUnavailableException
        || failure instanceof IndeterminateException
        || failure instanceof CoordinatorStoppedException
        || String.valueOf(failure).contains(Replica.BAD_READ)
        || String.valueOf(failure).contains("cannot be loaded");
  }
}
