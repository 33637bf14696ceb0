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
 * Membership changes: nodes join, and leave for good. A change is requested at once, and repeated
 * until it is committed, during other faults too.
 */
final class MemberFaults {
  /** How many nodes there may be beyond the initial number. */
  private static final int MORE_MAX = 2;

  private static final int AGAIN_MILLIS = 50;

  private final SoakGroup group;
  private final Members members;
  private final Watch watch;
  private final Targets targets;
  private final Findings findings;
  private final Random random;
  private final int least;
  private final Duration patience;

  /** Never counted down; used to wait with a time-out. */
  private final CountDownLatch never = new CountDownLatch(1);

  /**
   * Prepares membership changes.
   *
   * @param least the fewest nodes that may remain
   * @param patience how long a change may take after all faults have ended
   */
  MemberFaults(
      SoakGroup group,
      Members members,
      Watch watch,
      Targets targets,
      Findings findings,
      Random random,
      int least,
      Duration patience) {
    this.group = group;
    this.members = members;
    this.watch = watch;
    this.targets = targets;
    this.findings = findings;
    this.random = random;
    this.least = least;
    this.patience = patience;
  }

  Healing join(List<String> words) throws IOException {
    return change(true, targets.settled().size() >= least + MORE_MAX, words);
  }

  Healing remove(List<String> words) throws IOException {
    return change(targets.settled().size() <= least, true, words);
  }

  /** If one node joins and another leaves, the latter is removed once the new one is a voter. */
  private Healing change(boolean joins, boolean removes, List<String> words) throws IOException {
    int before = words.size();
    List<BooleanSupplier> steps = new ArrayList<>();
    List<Long> leaves = removes ? List.of(leaving()) : List.of();
    if (joins) {
      long node = group.startStranger();
      watch.follow(node);
      targets.join(node);
      words.add("[%d] joins".formatted(node));
      steps.add(() -> members.hasAgreed("join " + node));
      steps.add(() -> members.isVoter(node));
    }
    for (long node : leaves) {
      targets.leave(node);
      words.add("[%d] leaves for good".formatted(node));
      steps.add(() -> members.hasAgreed("remove " + node));
    }
    String what = String.join(" and ", words.subList(before, words.size()));
    CompletableFuture<Void> over = new CompletableFuture<>();
    Thread asks = Thread.ofVirtual().start(() -> ask(steps, over));
    return new Healing(
        () -> {},
        () -> {
          if (isOver(over, what)) {
            for (long node : leaves) {
              group.forget(node);
            }
          }
          asks.interrupt();
        });
  }

  /** The member to remove; now and then the leader. */
  private long leaving() {
    List<Long> nodes = targets.settled();
    long leader = watch.leader();
    return nodes.contains(leader) && random.nextInt(3) == 0
        ? leader
        : nodes.get(random.nextInt(nodes.size()));
  }

  private void ask(List<BooleanSupplier> steps, CompletableFuture<Void> over) {
    try {
      for (BooleanSupplier step : steps) {
        while (!step.getAsBoolean()) {
          var unused = never.await(AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        }
      }
      over.complete(null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      over.completeExceptionally(e);
    }
  }

  private boolean isOver(CompletableFuture<Void> change, String what) throws InterruptedException {
    try {
      change.get(patience.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      findings.add("%s: not done %s after all was healed: %s".formatted(what, patience, e));
      return false;
    }
  }
}
