package io.quorate.sagasim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.sagasim.log.SimDatabase;
import io.quorate.tcc.Participant;
import io.quorate.tcc.ParticipantKinds;
import io.quorate.tcc.Resource;
import io.quorate.tcc.TccCall;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Bookings that reserve at three participants, each behind the barrier. */
final class TccWorkload implements Workload {
  static final List<String> PARTICIPANTS = List.of("stock", "wallet", "seat");

  private static final Codec<String> TEXT = Codec.json(String.class);
  private static final Duration LEASE = Duration.ofSeconds(4);
  private static final Retry RETRY =
      Retry.exponential(Duration.ofMillis(200), Duration.ofSeconds(2));

  /** Repeats a confirm or cancel more than a hundred times during an outage. */
  private static final Retry FAST_RETRY =
      Retry.exponential(Duration.ofMillis(10), Duration.ofMillis(100));

  private final Simulation sim;
  private final boolean isLeased;
  private final Map<TxId, Booking> bookings = new TreeMap<>();
  private final List<Participant<String, String>> participants = new ArrayList<>();

  TccWorkload(Simulation sim) {
    this.sim = sim;
    isLeased = sim.events.random.chance(0.4);
    Retry deliveries = sim.scenario.variations().hasOutages() ? FAST_RETRY : RETRY;
    Terms terms = new Terms(Scenario.CALL_TIMEOUT, RETRY.attempts(3), deliveries);
    for (String name : PARTICIPANTS) {
      ParticipantKinds<String, String> named = Participant.named(name, TEXT, TEXT);
      var local = named.jdbc(sim.barrier.source(), sim.barrier.barrier(), new Inventory());
      // Leases need local participants, because only those are swept for expired reservations.
      var participant = isLeased ? local : named.calls((ref, input) -> callRemotely(local, ref));
      participants.add((sim.scenario.isGuarded() ? participant.guarded() : participant).on(terms));
    }
  }

  /** Calls a participant through a client whose fallback may report success by itself. */
  private Verdict callRemotely(Participant<String, String> participant, BranchRef ref)
      throws Exception {
    if (sim.scenario.isGuarded() && sim.events.fails(0.02)) {
      sim.events.note("client", Occurrence.FALLBACK, ref.key());
      return new Verdict.Ok(TEXT.encode("fallback"));
    }
    Verdict verdict = participant.handler().handle(ref, TEXT.encode("item"));
    return new CarelessCode(sim.events, sim.scenario).report(ref, verdict, TEXT.encode("dropped"));
  }

  @Override
  public Deployment start() {
    for (int i = 0; i < Simulation.TRANSACTIONS; i++) {
      TxId tx = new TxId(Simulation.ID_PREFIX + (char) ('a' + i));
      bookings.put(tx, new Booking(tx, sim));
      new TccClient(sim, booking(tx), participants).schedule();
    }
    cleanUp();
    return next().orElseThrow();
  }

  /**
   * Periodically deletes old barrier rows. If reservations are leased, it keeps the rows of those
   * still held, because the sweeper needs them to find and cancel orphans.
   */
  private void cleanUp() {
    sim.barrier.maybeCleanUp(() ->
        bookings.values().stream()
            .filter(booking -> isLeased)
            .flatMap(booking -> booking.heldSince().stream())
            .min(Instant::compareTo)
            .orElse(Instant.MAX));
    sim.events.after(sim.events.millis(0, 200), this::cleanUp);
  }

  private Booking booking(TxId tx) {
    return requireNonNull(bookings.get(tx));
  }

  @Override
  public Optional<Deployment> next() {
    return Optional.of((replica, log, runtime) -> {
      TccConfig config =
          TccConfig.defaults().withRuntime(runtime).withOutcomeWait(Duration.ofMillis(300));
      config = isLeased ? config.leased(LEASE) : config;
      Participant<?, ?>[] all = participants.toArray(Participant<?, ?>[]::new);
      return sim.scenario.isExclusive()
          ? TccCoordinator.open(log, config, all)
          : TccCoordinator.share(log, config, all);
    });
  }

  @Override
  public void onCommit(TxId tx, Replica writer) {
    booking(tx).history.onCommit(writer);
  }

  @Override
  public void onFailover(SimDatabase.Loss loss) {
    bookings.values().forEach(booking -> booking.history.onFailover(loss));
  }

  @Override
  public boolean isReadable(TxId tx, Replica replica) {
    return !booking(tx).history.hasLostRecords();
  }

  @Override
  public boolean wasParked(TxId tx) {
    return booking(tx).history.wasParked();
  }

  @Override
  public boolean settle(Instant healthySince) {
    return bookings.values().stream().allMatch(Booking::isSettled);
  }

  @Override
  public void finish() {
    bookings.values().forEach(Booking::finish);
  }

  @Override
  public Set<TxId> ended() {
    return bookings.keySet();
  }

  /** The participants' code, which the barrier runs. */
  private final class Inventory implements Resource<String, String> {
    @Override
    public String reserve(TccCall<String> call, String item) {
      if (sim.events.random.chance(0.05)) {
        throw new Refusal("sold out");
      }
      apply(call);
      return item;
    }

    @Override
    public void confirm(TccCall<String> call, String item) {
      apply(call);
    }

    @Override
    public void cancel(TccCall<String> call, String item) {
      apply(call);
    }

    private void apply(TccCall<String> call) {
      if (sim.events.fails(0.05)) {
        throw new IllegalStateException("busy");
      }
      booking(call.tx()).apply(call.branch());
    }
  }
}
