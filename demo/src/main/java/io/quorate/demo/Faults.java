package io.quorate.demo;

import io.quorate.core.time.Ticker;
import io.quorate.demo.load.OrderMix;
import io.quorate.demo.load.Victim;
import io.quorate.demo.order.OrderReplica;
import io.quorate.demo.process.Node;
import io.quorate.demo.view.Screen;
import io.quorate.demo.wire.StandingReply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Kills processes while the clients place their orders, and kills etcd before the last one.
 *
 * <p>A single etcd stays down until that process has restarted at an address that no client can
 * discover. In a cluster only the leader is killed, and it stays down until the remaining nodes
 * have published the new address.
 */
final class Faults {
  /** Longer than the leases, whose expiry must not cost a client its addresses. */
  private static final Duration WITHOUT_ETCD = Duration.ofSeconds(15);

  private static final Duration WITHOUT_LEADER = Duration.ofSeconds(5);

  /** How often a kill that hit nothing is tried again. */
  private static final int TRIES_MAX = 5;

  private final List<Victim> victims;
  private final OrderMix mix;
  private final Load load;
  private final Shop shop;
  private final Etcd etcd;
  private final Screen screen;
  private final Ticker ticker;
  private final List<Kill> kills = new ArrayList<>();
  private @Nullable Outage outage;

  Faults(List<Victim> victims, OrderMix mix, Load load, Shop shop, Screen screen, Ticker ticker) {
    this.victims = victims;
    this.mix = mix;
    this.load = load;
    this.shop = shop;
    this.etcd = shop.etcd();
    this.screen = screen;
    this.ticker = ticker;
  }

  /** All kills, also those that were repeated. */
  List<Kill> kills() {
    return List.copyOf(kills);
  }

  /** The time without etcd; null if there was none. */
  @Nullable Outage outage() {
    return outage;
  }

  /** Kills all victims, each when its number of orders has an answer. */
  void run() throws IOException, InterruptedException {
    int last = victims.size() - 1;
    if (last >= 0) {
      load.admit(mix.killAfter(last, victims.size()));
    }
    for (int number = 0; number <= last; number++) {
      killWhenReached(number);
    }
  }

  /** Enough for a kill to interrupt orders, and not all: however fast, some are left for later. */
  private void admitBeyond(int answers) {
    load.admit(answers + Math.max(1, (mix.orders() - answers) / 4));
  }

  private void killWhenReached(int number) throws IOException, InterruptedException {
    Victim victim = victims.get(number);
    int at = mix.killAfter(number, victims.size());
    for (int attempt = 1; attempt <= TRIES_MAX && at < mix.orders(); attempt++) {
      admitBeyond(at);
      load.await(at);
      if (shop.hasVisitor()) {
        return;
      }
      boolean isWithoutEtcd = outage == null && number == victims.size() - 1;
      Kill kill = isWithoutEtcd ? killWithoutEtcd(victim) : kill(victim, () -> {});
      kills.add(kill);
      if (kill.inFlight() > 0) {
        return;
      }
      screen.tell("", "no order was in progress: the kill is repeated");
      at = load.answered() + Math.max(1, mix.orders() / 100);
    }
  }

  /** Kills and restarts a process, and runs the interlude before it waits to find the new one. */
  private Kill kill(Victim victim, Scene interlude) throws IOException, InterruptedException {
    Node node = shop.first(victim);
    boolean isSettling = victim == Victim.ORDER && shop.haltInSettlement(node);
    long pid = node.pid();
    int answered = load.answered();
    node.kill();
    long beganNanos = ticker.nanos();
    StandingReply before = shop.standing();
    int prepared = isSettling ? shop.prepared() : 0;
    screen.tell(
        "kill -9",
        String.format(
            Locale.ROOT,
            "%s (pid %d) after %,d answers, %s",
            node.name(),
            pid,
            answered,
            prepared > 0
                ? "between prepare and commit of a settlement"
                : String.format(
                    Locale.ROOT, "%,d transactions unfinished", before.getUnfinished())));
    node.start();
    interlude.run();
    int port = shop.awaitPort(victim, node);
    Duration back = since(beganNanos);
    screen.tell(
        "found",
        port == 0
            ? "%s was not, within %s".formatted(node.name(), seconds(back))
            : "%s at its new port %d after %s".formatted(node.name(), port, seconds(back)));
    int inFlight =
        victim == Victim.ORDER
            ? awaitTakeover(before.getRecovered(), beganNanos)
            : before.getUnfinished();
    return new Kill(victim, node.name(), pid, port, answered, inFlight, prepared, back);
  }

  /** Waits until the replicas have resumed the sagas of a killed one, and returns their number. */
  private int awaitTakeover(long recoveredBefore, long killedNanos)
      throws IOException, InterruptedException {
    long takenOver = 0;
    long previous = -1;
    while (takenOver != previous
        || since(killedNanos).compareTo(OrderReplica.LEASE.multipliedBy(takenOver > 0 ? 1 : 2))
            < 0) {
      Thread.sleep(Load.GLANCE);
      load.watch(mix.orders(), "answered");
      previous = takenOver;
      takenOver = shop.standing().getRecovered() - recoveredBefore;
    }
    screen.tell(
        "takeover",
        String.format(
            Locale.ROOT,
            "%,d sagas resumed by the live replicas within %s",
            takenOver,
            seconds(since(killedNanos))));
    return (int) takenOver;
  }

  private Kill killWithoutEtcd(Victim victim) throws IOException, InterruptedException {
    long unavailable = awaitNoFailure();
    int afterAnswers = load.answered();
    Node leader = etcd.awaitLeader();
    long pid = leader.pid();
    leader.kill();
    long beganNanos = ticker.nanos();
    screen.tell(
        "kill -9",
        String.format(
            Locale.ROOT, "%s (pid %d) after %,d answers", leader.name(), pid, afterAnswers));
    if (etcd.isCluster()) {
      String elected = etcd.awaitLeader().name();
      screen.tell("election", "%s leads after %s".formatted(elected, seconds(since(beganNanos))));
    }
    Duration lasts = etcd.isCluster() ? WITHOUT_LEADER : WITHOUT_ETCD;
    int share = load.heldBack() * 3 / 4;
    int from = mix.orders() - load.heldBack();
    for (Duration away = Duration.ZERO; away.compareTo(lasts) < 0; away = since(beganNanos)) {
      // Spread over the time, so that a fast machine has orders to answer until its end.
      load.admit(from + (int) (share * away.toNanos() / lasts.toNanos()));
      load.watch(mix.orders(), "answered, %s is down".formatted(leader.name()));
    }
    Duration watched = since(beganNanos);
    int answered = load.answered() - afterAnswers;
    long failed = shop.unavailable() - unavailable;
    screen.tell(
        "no " + leader.name(),
        String.format(
            Locale.ROOT,
            "%,d orders answered in %s, %,d calls found no server",
            answered,
            seconds(watched),
            failed));
    load.admit(mix.orders() - load.heldBack() / 2);
    load.await(Math.min(mix.orders(), load.answered() + 1));
    Scene restart =
        () -> {
          leader.start();
          Duration away = since(beganNanos);
          outage = new Outage(pid, afterAnswers, watched, answered, failed, away);
          screen.tell(leader.name(), "back with its data after " + seconds(away));
        };
    if (!etcd.isCluster()) {
      return kill(victim, restart);
    }
    Kill kill = kill(victim, () -> {});
    restart.run();
    return kill;
  }

  /**
   * After an earlier kill some calls may still fail, which is not etcd's fault: waits until none
   * does.
   *
   * @return how many calls have found no server until then
   */
  private long awaitNoFailure() throws IOException, InterruptedException {
    long before = -1;
    long now = shop.unavailable();
    while (now != before && !shop.hasVisitor()) {
      load.watch(mix.orders(), "answered");
      before = now;
      now = shop.unavailable();
    }
    return now;
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(ticker.nanos() - nanos);
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toNanos() / 1e9);
  }
}
