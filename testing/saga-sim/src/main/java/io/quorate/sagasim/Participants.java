package io.quorate.sagasim;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.remote.BranchReply;
import io.quorate.saga.SagaCoordinator;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** The services that sagas call, directly or through a broker. They share a barrier. */
final class Participants {
  /**
   * The prefix of an {@code Unknown} reply's cause. A message number follows it, so that the
   * checker can recognize duplicates.
   */
  static final String BUSY = "busy ";

  static final String INVOICE_REFUSED = "the books are closed";

  private final EventLoop events;
  private final Scenario scenario;
  private final Cluster cluster;
  private final Function<TxId, SagaChecker> checkers;
  private final Map<TxId, Long> tokens = new HashMap<>();
  private final SimBarrier barrier;
  private final CarelessCode code;
  private final WrongRefusals refusals;

  private int messages;
  private Instant outageEnd = Instant.MIN;

  Participants(Simulation sim, Function<TxId, SagaChecker> checkers) {
    events = sim.events;
    scenario = sim.scenario;
    cluster = sim.cluster;
    barrier = sim.barrier;
    code = new CarelessCode(events, scenario);
    refusals = new WrongRefusals(sim);
    this.checkers = checkers;
  }

  /** Makes the services unavailable now and then, until the faults stop. */
  void scheduleOutages() {
    events.after(
        events.millis(1_000, 12_000),
        () -> {
          if (events.hasFaults()) {
            beginOutage(events.millis(500, 4_000));
            scheduleOutages();
          }
        });
  }

  void beginOutage(Duration length) {
    events.note("service", Occurrence.OUTAGE, length.toString());
    outageEnd = events.world.now().plus(length);
  }

  /** Makes a synchronous call, whose result has the caller's format. */
  Verdict call(BranchRef ref, int format) {
    checkers.apply(ref.tx()).onCall(ref);
    if (refusals.findsOwnWork(ref)) {
      return new Verdict.No("already shipped");
    }
    if (scenario.isGuarded() && events.fails(0.005)) {
      events.note("client", Occurrence.FALLBACK, describe(ref));
      return new Verdict.Ok(new Payload(format, "fallback").encode());
    }
    if (fails(Occurrence.LATE_CALL, ref)) {
      events.after(events.millis(100, 8_000), () -> execute(ref, format));
      return refusals.onTimeout(ref, new Verdict.Unknown("timeout"));
    }
    Verdict verdict = execute(ref, format);
    if (refusals.failsAfterWork(ref, verdict)) {
      return new Verdict.Unknown("the notification has failed");
    }
    return fails(Occurrence.RESPONSE_LOST, ref) ? new Verdict.Unknown("timeout") : verdict;
  }

  /** Publishes a request. Its reply may have a format that the saga's owner cannot decode. */
  void send(BranchRef ref) {
    checkers.apply(ref.tx()).onCall(ref);
    events.after(
        events.millis(1, fails(Occurrence.LATE_CALL, ref) ? 8_000 : 500),
        () -> {
          messages++;
          int format = events.random.between(1, cluster.newestVersion());
          BranchReply reply =
              BranchReply.of(
                  ref,
                  () ->
                      events.fails(0.15)
                          ? new Verdict.Unknown(BUSY + messages)
                          : execute(ref, format));
          if (!fails(Occurrence.RESPONSE_LOST, ref)) {
            reply(ref, reply);
          }
        });
  }

  private void reply(BranchRef ref, BranchReply reply) {
    cluster.request(
        events.millis(1, 1_500),
        replica -> {
          events.note(replica.process.name, "reply", describe(ref) + ": " + reply.verdict());
          try {
            replica.coordinator(SagaCoordinator.class).reply(reply);
          } catch (RequestRefusedException noSuchStep) {
            if (!checkers.apply(ref.tx()).hasLostStep(ref.branch())) {
              throw noSuchStep;
            }
          }
          return true;
        });
    if (events.fails(0.25)) {
      events.count(Occurrence.DUPLICATE_REPLY);
      reply(ref, reply);
    }
  }

  private boolean fails(Occurrence fault, BranchRef ref) {
    boolean fails = events.fails(4 * scenario.lossRate());
    if (fails) {
      events.note("network", fault, describe(ref));
    }
    return fails;
  }

  private Verdict execute(BranchRef ref, int format) {
    if (events.world.now().isBefore(outageEnd)) {
      return new Verdict.Unknown("unavailable");
    }
    SagaChecker checker = checkers.apply(ref.tx());
    long newest = tokens.merge(ref.tx(), ref.epoch().number(), Math::max);
    boolean isSuperseded = ref.epoch().number() < newest;
    Verdict verdict;
    if (isSuperseded) {
      checker.onSuperseded(ref.epoch().number(), newest);
      verdict = new Verdict.Unknown("superseded by token " + newest);
    } else {
      barrier.maybeCleanUp(() -> Instant.MAX);
      verdict =
          barrier
              .barrier()
              .execute(barrier.source(), ref, connection -> work(ref, format, checker));
    }
    events.note("service", "call", describe(ref) + ": " + verdict);
    checker.onVerdict(ref, verdict);
    // A coordinator can notice only the failures of a barrier.
    return isSuperseded
        ? verdict
        : code.report(ref, verdict, new Payload(format, "dropped").encode());
  }

  private byte[] work(BranchRef ref, int format, SagaChecker checker) throws SQLException {
    if (scenario.variations().dropsVerdicts() && events.fails(0.04)) {
      throw new SQLException("disk full");
    }
    boolean isClosed = checker.effects.isClosed(ref.branch());
    if (ref.phase() == Phase.CANCEL) {
      if (!isClosed) {
        checker.effects.undo(ref.branch());
      }
      return new byte[0];
    }
    if (isClosed || (events.random.chance(0.02) && !ref.branch().equals("invoice"))) {
      throw new Refusal("declined");
    }
    if (ref.branch().equals("invoice") && refusals.refusesInvoice()) {
      checker.effects.onStoredRefusal(ref);
      throw new Refusal(INVOICE_REFUSED);
    }
    checker.effects.perform(ref.branch());
    return new Payload(format, ref.branch()).encode();
  }

  private static String describe(BranchRef ref) {
    return ref.key() + " attempt " + ref.attempt() + " token " + ref.epoch().number();
  }
}
