package io.quorate.raftsim.soak;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Adds nodes to the group and removes them permanently. A change is requested immediately, even
 * while other faults are active, and is retried until it is committed.
 */
final class MemberFaults {
  /** How many nodes there may be beyond the initial number. */
  private static final int EXTRA_NODES_MAX = 2;

  private static final int RETRY_MILLIS = 50;

  private final SoakGroup group;
  private final Members members;
  private final ClusterMonitor monitor;
  private final Targets targets;
  private final Findings findings;
  private final Random random;
  private final int nodesMin;
  private final Duration timeout;

  /** Never counted down; used to wait with a timeout. */
  private final CountDownLatch never = new CountDownLatch(1);

  /**
   * Creates the injector of membership changes.
   *
   * @param nodesMin the minimum number of nodes
   * @param timeout how long a change may take after all faults have ended
   */
  MemberFaults(
      SoakGroup group,
      Members members,
      ClusterMonitor monitor,
      Targets targets,
      Findings findings,
      Random random,
      int nodesMin,
      Duration timeout) {
    this.group = group;
    this.members = members;
    this.monitor = monitor;
    this.targets = targets;
    this.findings = findings;
    this.random = random;
    this.nodesMin = nodesMin;
    this.timeout = timeout;
  }

  Healing join(List<String> description) throws IOException {
    return change(true, targets.stableMembers().size() >= nodesMin + EXTRA_NODES_MAX, description);
  }

  Healing remove(List<String> description) throws IOException {
    return change(targets.stableMembers().size() <= nodesMin, true, description);
  }

  /** If one node joins and another leaves, the latter is removed once the new one is a voter. */
  private Healing change(boolean joins, boolean removes, List<String> description)
      throws IOException {
    int before = description.size();
    List<BooleanSupplier> steps = new ArrayList<>();
    List<Long> leaves = removes ? List.of(leaving()) : List.of();
    if (joins) {
      long node = group.startNonMember();
      monitor.follow(node);
      targets.join(node);
      description.add("[%d] joins".formatted(node));
      steps.add(() -> members.tryChange("join " + node));
      steps.add(() -> members.isVoter(node));
    }
    for (long node : leaves) {
      targets.leave(node);
      description.add("[%d] is removed".formatted(node));
      steps.add(() -> members.tryChange("remove " + node));
    }
    String what = String.join(" and ", description.subList(before, description.size()));
    CompletableFuture<Void> completed = new CompletableFuture<>();
    Thread requester = Thread.ofVirtual().start(() -> retrySteps(steps, completed));
    return new Healing(
        () -> {},
        () -> {
          if (awaitCompletion(completed, what)) {
            for (long node : leaves) {
              group.decommission(node);
            }
          }
          requester.interrupt();
        });
  }

  /** Selects the member to remove, with a bias towards the leader. */
  private long leaving() {
    List<Long> nodes = targets.stableMembers();
    long leader = monitor.leader();
    return nodes.contains(leader) && random.nextInt(3) == 0
        ? leader
        : nodes.get(random.nextInt(nodes.size()));
  }

  private void retrySteps(List<BooleanSupplier> steps, CompletableFuture<Void> completed) {
    try {
      for (BooleanSupplier step : steps) {
        while (!step.getAsBoolean()) {
          never.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
      }
      completed.complete(null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      completed.completeExceptionally(e);
    }
  }

  private boolean awaitCompletion(CompletableFuture<Void> change, String what)
      throws InterruptedException {
    try {
      change.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      // The membership change failed, or did not complete in time after all faults had ended.
      findings.add("%s: not done %s after all was healed: %s".formatted(what, timeout, e));
      return false;
    }
  }
}
