package io.quorate.raftsim.soak;

import io.quorate.core.time.Ticker;
import io.quorate.raftsim.internal.soak.link.LinkState;
import io.quorate.raftsim.soak.Fault.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Injects faults, ends them, waits until operations succeed again, and continues with the next
 * ones. Not thread-safe.
 *
 * <p>The name is Jepsen's term for a fault injector.
 *
 * <p>A node is <em>in doubt</em> while its log may be missing entries that it has acknowledged, for
 * example after disk corruption.
 */
final class Nemesis {
  /**
   * How long it may take until operations succeed after the end of a fault; much longer than all of
   * the group's timeouts.
   */
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);

  private static final int POLL_MILLIS = 5;
  private static final int OPERATIONAL_FAULT_EVERY = 4;
  private static final int CHUNK_PAUSE_MILLIS = 1_000;

  /**
   * The longest pause between a recovery and the next fault, in which logs grow and snapshots are
   * taken.
   */
  private static final int FAULT_INTERVAL_MILLIS_MAX = 2_000;

  private final SoakGroup group;
  private final Load load;
  private final Ticker ticker;
  private final Findings findings;
  private final Consumer<String> output;
  private final Random random;
  private final Members members;
  private final Targets targets;
  private final ProcessFaults processes;
  private final LinkFaults links;
  private final MemberFaults memberships;
  private final long began;
  private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
  private int incompleteLogRestarts;
  private int injected;

  /** Never counted down; used to wait with a timeout. */
  private final CountDownLatch never = new CountDownLatch(1);

  Nemesis(
      SoakGroup group,
      ClusterMonitor monitor,
      Load load,
      Ticker ticker,
      Findings findings,
      Consumer<String> output) {
    this.group = group;
    this.load = load;
    this.ticker = ticker;
    this.findings = findings;
    this.output = output;
    random = new Random(load.config().seed());
    members = new Members(group, monitor);
    targets = new Targets(group, monitor, random);
    processes = new ProcessFaults(group, targets, random);
    links = new LinkFaults(group, random);
    memberships =
        new MemberFaults(
            group,
            members,
            monitor,
            targets,
            findings,
            random,
            load.config().nodes(),
            RECOVERY_MAX);
    began = ticker.nanos();
  }

  /** How often each kind of fault was injected, without calm phases. */
  Map<Kind, Integer> counts() {
    return counts;
  }

  /** The number of restarts at which a corrupted log was detected as incomplete. */
  int incompleteLogRestarts() {
    return incompleteLogRestarts;
  }

  /**
   * Runs a plan until it ends or the time is up; all faults have ended when this returns.
   *
   * @throws IOException if a node does not start again
   */
  void run(Iterator<Fault> plan) throws IOException, InterruptedException {
    long lastsNanos = load.config().lasts().toNanos();
    boolean recovered = awaitProgress("started; first operation succeeded after %d ms");
    while (recovered && plan.hasNext() && ticker.nanos() - began < lastsNanos) {
      Fault fault = plan.next();
      List<Healing> healings = new ArrayList<>();
      List<String> description = new ArrayList<>();
      for (Kind kind : fault.kinds()) {
        healings.add(inject(kind, fault.lasts(), description));
        if (kind != Kind.CALM) {
          counts.merge(kind, 1, Integer::sum);
        }
      }
      report("%s for %d ms".formatted(String.join(" and ", description), fault.lasts().toMillis()));
      waitMillis(fault.lasts().toMillis());
      for (Healing each : healings) {
        each.heal().run();
      }
      recovered = awaitProgress("  healed; an operation succeeded after %d ms");
      for (Healing each : healings) {
        each.settle().run();
      }
      if (fault.kinds().stream().anyMatch(Kind::changesMembership)) {
        report("  members are " + group.nodeIds());
      }
      targets.clear();
      waitMillis(random.nextInt(FAULT_INTERVAL_MILLIS_MAX));
      if (recovered && plan instanceof FaultPlan && ++injected % OPERATIONAL_FAULT_EVERY == 0) {
        recovered = operationalFault(injected / OPERATIONAL_FAULT_EVERY);
      }
    }
  }

  /**
   * Injects the next of three operational faults: a full disk on the leader, slow snapshot
   * transfers, or a busy second group that is then dropped. They are not combined with other
   * faults, because the group must make progress while they are active. Returns whether it did.
   */
  private boolean operationalFault(int turn) throws IOException, InterruptedException {
    switch (turn % 3) {
      case 1 -> {
        List<Long> leader = targets.leader();
        report("full disk of " + leader);
        command(leader, "full true");
        // The second group's writes use up the space that the log has preallocated.
        command(leader, "neighbour");
      }
      case 2 -> {
        List<Long> behind = targets.some(1);
        report("slow snapshots for " + behind);
        command(group.nodeIds(), "snapshots " + CHUNK_PAUSE_MILLIS);
        group.kill(behind);
        waitMillis(FAULT_INTERVAL_MILLIS_MAX);
        group.start(behind);
      }
      default -> {
        report("dropped groups on " + group.nodeIds());
        command(group.nodeIds(), "neighbour");
      }
    }
    waitMillis(2 * FAULT_INTERVAL_MILLIS_MAX);
    boolean madeProgress = awaitProgress("  not healed; an operation succeeded after %d ms");
    command(group.nodeIds(), "full false");
    command(group.nodeIds(), "snapshots 0");
    targets.clear();
    return madeProgress;
  }

  private void command(Collection<Long> nodes, String line) {
    nodes.forEach(node -> group.node(node).sendCommand(line));
  }

  private void waitMillis(long millis) throws InterruptedException {
    never.await(millis, TimeUnit.MILLISECONDS);
  }

  private boolean awaitProgress(String description) throws InterruptedException {
    long since = ticker.nanos();
    while (!load.hasSucceededSince(since)) {
      if (ticker.nanos() - since > RECOVERY_MAX.toNanos()) {
        findings.add(
            "nothing was done for %s with all healed: no client operation succeeded, although the group should be available"
                .formatted(RECOVERY_MAX));
        return false;
      }
      waitMillis(POLL_MILLIS);
    }
    report(description.formatted(millisSince(since)));
    return true;
  }

  /**
   * Waits until a corrupted log has been repaired, so that at most one node is corrupt at a time.
   */
  private void awaitRepair(long node, boolean startedInDoubt) throws InterruptedException {
    if (startedInDoubt) {
      incompleteLogRestarts++;
    }
    long since = ticker.nanos();
    while (!targets.isLeaving(node) && !members.hasCompleteLog(node)) {
      if (ticker.nanos() - since > RECOVERY_MAX.toNanos()) {
        findings.add(
            "node %d was not filled up in %s: it has not received its missing log entries"
                .formatted(node, RECOVERY_MAX));
        return;
      }
      waitMillis(POLL_MILLIS);
    }
    if (startedInDoubt) {
      report(
          "  [%d] had an incomplete log, and was repaired %d ms later"
              .formatted(node, millisSince(since)));
    }
  }

  private long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - nanos);
  }

  private void report(String what) {
    output.accept(String.format(Locale.ROOT, "%8.3f s  %s", millisSince(began) / 1e3, what));
  }

  private Healing inject(Kind kind, Duration lasts, List<String> description) throws IOException {
    return switch (kind) {
      case CALM -> {
        description.add("calm");
        yield Healing.of(() -> {});
      }
      case KILL_ONE -> processes.kill(targets.some(1), description);
      case KILL_LEADER -> processes.kill(targets.leader(), description);
      case KILL_TWO -> processes.kill(targets.some(2), description);
      case KILL_ALL -> processes.kill(targets.some(group.nodeIds().size()), description);
      case PAUSE_ONE -> processes.pause(targets.some(1), lasts, description);
      case PAUSE_LEADER -> processes.pause(targets.leader(), lasts, description);
      case ISOLATE_LEADER -> partition("cut off", LinkState.CUT, true, true, description);
      case STALL_LEADER -> partition("stalled", LinkState.STALLED, true, true, description);
      case MUTE_LEADER -> partition("outbound links cut:", LinkState.CUT, true, false, description);
      case DEAFEN_LEADER ->
          partition("inbound links stalled:", LinkState.STALLED, false, true, description);
      case ONE_WAY -> links.oneWay(description);
      case RING -> links.ring(description);
      case LATE -> links.delay(description);
      case SLOW_DISK -> processes.slow(targets.some(1), description);
      case SLOW_LEADER_DISK -> processes.slow(targets.leader(), description);
      case LOSE_END -> processes.damage(LogDamage::loseEnd, this::awaitRepair, description);
      case FLIP_BIT -> processes.damage(LogDamage::flipBit, this::awaitRepair, description);
      case JOIN -> memberships.join(description);
      case REMOVE -> memberships.remove(description);
    };
  }

  private Healing partition(
      String name, LinkState state, boolean out, boolean in, List<String> description)
      throws IOException {
    List<Long> leader = targets.leader();
    description.add(name + " " + leader);
    return links.partition(leader, state, out, in);
  }
}
