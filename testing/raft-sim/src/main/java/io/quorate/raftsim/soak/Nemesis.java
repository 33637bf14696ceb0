package io.quorate.raftsim.soak;

import io.quorate.core.time.Ticker;
import io.quorate.raftsim.soak.Fault.Kind;
import io.quorate.raftsim.soak.link.LinkState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Injects faults, ends them, waits until operations succeed again, and continues with the next
 * ones. Not thread-safe.
 */
final class Nemesis {
  /**
   * How long it may take until operations succeed after the end of a fault; much longer than all of
   * the group's time-outs.
   */
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);

  private static final int LOOK_MILLIS = 5;
  private static final int ORDINARY_EVERY = 4;
  private static final int CHUNK_PAUSE_MILLIS = 1_000;

  /**
   * The longest pause between a recovery and the next fault, in which logs grow and snapshots are
   * taken.
   */
  private static final int CALM_MILLIS_MAX = 2_000;

  private final SoakGroup group;
  private final Load load;
  private final Ticker ticker;
  private final Findings findings;
  private final Consumer<String> says;
  private final Random random;
  private final Members members;
  private final Targets targets;
  private final ProcessFaults processes;
  private final LinkFaults links;
  private final MemberFaults memberships;
  private final long began;
  private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
  private int doubts;
  private int struck;

  /** Never counted down; used to wait with a time-out. */
  private final CountDownLatch never = new CountDownLatch(1);

  Nemesis(
      SoakGroup group,
      Watch watch,
      Load load,
      Ticker ticker,
      Findings findings,
      Consumer<String> says) {
    this.group = group;
    this.load = load;
    this.ticker = ticker;
    this.findings = findings;
    this.says = says;
    random = new Random(load.config().seed());
    members = new Members(group, watch);
    targets = new Targets(group, watch, random);
    processes = new ProcessFaults(group, targets, random);
    links = new LinkFaults(group, random);
    memberships =
        new MemberFaults(
            group, members, watch, targets, findings, random, load.config().nodes(), RECOVERY_MAX);
    began = ticker.nanos();
  }

  /** How often each kind of fault was injected, without calm phases. */
  Map<Kind, Integer> counts() {
    return counts;
  }

  /** The number of restarts at which a corrupted log was detected as incomplete. */
  int doubts() {
    return doubts;
  }

  /**
   * Runs a plan until it ends or the time is up; all faults have ended when this returns.
   *
   * @throws IOException if a node does not start again
   */
  void run(Iterator<Fault> plan) throws IOException, InterruptedException {
    long lastsNanos = load.config().lasts().toNanos();
    boolean recovered = awaitProgress("began; something done after %d ms");
    while (recovered && plan.hasNext() && ticker.nanos() - began < lastsNanos) {
      Fault fault = plan.next();
      List<Healing> healings = new ArrayList<>();
      List<String> words = new ArrayList<>();
      for (Kind kind : fault.kinds()) {
        healings.add(strike(kind, fault.lasts(), words));
        if (kind != Kind.CALM) {
          counts.merge(kind, 1, Integer::sum);
        }
      }
      tell("%s for %d ms".formatted(String.join(" and ", words), fault.lasts().toMillis()));
      rest(fault.lasts().toMillis());
      for (Healing each : healings) {
        each.heal().run();
      }
      recovered = awaitProgress("  healed; something new done after %d ms");
      for (Healing each : healings) {
        each.settle().run();
      }
      if (fault.kinds().stream().anyMatch(Kind::isOfMembers)) {
        tell("  members are " + group.numbers());
      }
      targets.clear();
      rest(random.nextInt(CALM_MILLIS_MAX));
      if (recovered && plan instanceof FaultPlan && ++struck % ORDINARY_EVERY == 0) {
        recovered = ordinaryFault(struck / ORDINARY_EVERY);
      }
    }
  }

  /**
   * The faults of ordinary operation, in turn. They strike alone, because the group must go on
   * during them.
   */
  private boolean ordinaryFault(int turn) throws IOException, InterruptedException {
    switch (turn % 3) {
      case 1 -> {
        List<Long> leader = targets.leader();
        tell("full disk of " + leader);
        command(leader, "full true");
        command(leader, "neighbour"); // Uses up what the log has preallocated.
      }
      case 2 -> {
        List<Long> behind = targets.some(1);
        tell("slow snapshots for " + behind);
        command(group.numbers(), "snapshots " + CHUNK_PAUSE_MILLIS);
        group.kill(behind);
        rest(CALM_MILLIS_MAX);
        group.start(behind);
      }
      default -> {
        tell("dropped groups on " + group.numbers());
        command(group.numbers(), "neighbour");
      }
    }
    rest(2 * CALM_MILLIS_MAX);
    boolean goesOn = awaitProgress("  not healed; something new done after %d ms");
    command(group.numbers(), "full false");
    command(group.numbers(), "snapshots 0");
    targets.clear();
    return goesOn;
  }

  private void command(Collection<Long> nodes, String line) {
    nodes.forEach(node -> group.node(node).tell(line));
  }

  private void rest(long millis) throws InterruptedException {
    var unused = never.await(millis, TimeUnit.MILLISECONDS);
  }

  private boolean awaitProgress(String words) throws InterruptedException {
    long since = ticker.nanos();
    while (!load.hasDoneSince(since)) {
      if (ticker.nanos() - since > RECOVERY_MAX.toNanos()) {
        findings.add("nothing was done for %s with all healed".formatted(RECOVERY_MAX));
        return false;
      }
      rest(LOOK_MILLIS);
    }
    tell(words.formatted(millisSince(since)));
    return true;
  }

  /** Waits until a corrupted node has a complete log again, so that there is only one at a time. */
  private void awaitWhole(long node, boolean startedInDoubt) throws InterruptedException {
    if (startedInDoubt) {
      doubts++;
    }
    long since = ticker.nanos();
    while (!targets.isLeaving(node) && !members.isWhole(node)) {
      if (ticker.nanos() - since > RECOVERY_MAX.toNanos()) {
        findings.add("node %d was not filled up in %s".formatted(node, RECOVERY_MAX));
        return;
      }
      rest(LOOK_MILLIS);
    }
    if (startedInDoubt) {
      tell("  [%d] was in doubt, and is whole %d ms later".formatted(node, millisSince(since)));
    }
  }

  private long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - nanos);
  }

  private void tell(String what) {
    says.accept("%8.3f s  %s".formatted(millisSince(began) / 1e3, what));
  }

  private Healing strike(Kind kind, Duration lasts, List<String> words) throws IOException {
    return switch (kind) {
      case CALM -> {
        words.add("calm");
        yield Healing.of(() -> {});
      }
      case KILL_ONE -> processes.kill(targets.some(1), words);
      case KILL_LEADER -> processes.kill(targets.leader(), words);
      case KILL_TWO -> processes.kill(targets.some(2), words);
      case KILL_ALL -> processes.kill(targets.some(group.numbers().size()), words);
      case PAUSE_ONE -> processes.pause(targets.some(1), lasts, words);
      case PAUSE_LEADER -> processes.pause(targets.leader(), lasts, words);
      case ISOLATE_LEADER -> around("cut off", LinkState.CUT, true, true, words);
      case STALL_LEADER -> around("stalled", LinkState.STALLED, true, true, words);
      case MUTE_LEADER -> around("mute", LinkState.CUT, true, false, words);
      case DEAFEN_LEADER -> around("deaf", LinkState.STALLED, false, true, words);
      case ONE_WAY -> links.oneWay(words);
      case RING -> links.ring(words);
      case LATE -> links.late(words);
      case SLOW_DISK -> processes.slow(targets.some(1), words);
      case SLOW_LEADER_DISK -> processes.slow(targets.leader(), words);
      case LOSE_END -> processes.damage(LogDamage::loseEnd, this::awaitWhole, words);
      case FLIP_BIT -> processes.damage(LogDamage::flipBit, this::awaitWhole, words);
      case JOIN -> memberships.join(words);
      case REMOVE -> memberships.remove(words);
    };
  }

  private Healing around(String name, LinkState state, boolean out, boolean in, List<String> words)
      throws IOException {
    List<Long> leader = targets.leader();
    words.add(name + " " + leader);
    return links.around(leader, state, out, in);
  }
}
