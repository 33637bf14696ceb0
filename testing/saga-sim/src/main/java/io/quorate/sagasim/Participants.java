package io.quorate.sagasim;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.RequestRefusedException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** The services that sagas call, directly or through a broker. Each has a barrier. */
final class Participants {
  /** Starts the cause of an {@code Unknown} reply, which is different for each message. */
  static final String BUSY = "busy ";

  private final EventLoop events;
  private final Scenario scenario;
  private final Cluster cluster;
  private final Function<TxId, SagaChecker> checkers;
  private final Map<TxId, Long> tokens = new HashMap<>();

  /** The response to any further try, by its idempotency key. */
  private final Map<String, Verdict> barrier = new HashMap<>();

  private int messages;

  Participants(
      EventLoop events, Scenario scenario, Cluster cluster, Function<TxId, SagaChecker> checkers) {
    this.events = events;
    this.scenario = scenario;
    this.cluster = cluster;
    this.checkers = checkers;
  }

  /** Makes a synchronous call, whose result has the caller's format. */
  Verdict call(BranchRef ref, int format) {
    checkers.apply(ref.tx()).onCall(ref);
    if (fails(Occurrence.LATE_CALL, ref)) {
      events.after(events.millis(100, 8_000), () -> execute(ref, format));
      return new Verdict.Unknown("timeout");
    }
    Verdict verdict = execute(ref, format);
    return fails(Occurrence.RESPONSE_LOST, ref) ? new Verdict.Unknown("timeout") : verdict;
  }

  /** Publishes a request. Its reply may have a format that the saga's owner cannot decode. */
  void send(BranchRef ref) {
    events.after(
        events.millis(1, fails(Occurrence.LATE_CALL, ref) ? 8_000 : 500),
        () -> {
          messages++;
          Verdict verdict =
              events.fails(0.15)
                  ? new Verdict.Unknown(BUSY + messages)
                  : execute(ref, events.random.between(1, cluster.newestVersion()));
          if (!fails(Occurrence.RESPONSE_LOST, ref)) {
            reply(ref, verdict);
          }
        });
  }

  private void reply(BranchRef ref, Verdict verdict) {
    cluster.request(
        events.millis(1, 1_500),
        replica -> {
          events.note(replica.process.name, "reply", describe(ref) + ": " + verdict);
          try {
            replica.coordinator().reply(ref.key(), ref.attempt(), verdict);
          } catch (RequestRefusedException noSuchStep) {
            if (!checkers.apply(ref.tx()).hasLostStep(ref.branch())) {
              throw noSuchStep;
            }
          }
          return true;
        });
    if (events.fails(0.25)) {
      events.count(Occurrence.DUPLICATE_REPLY);
      reply(ref, verdict);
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
    SagaChecker checker = checkers.apply(ref.tx());
    long newest = tokens.merge(ref.tx(), ref.epoch().number(), Math::max);
    Verdict verdict;
    if (ref.epoch().number() < newest) {
      checker.onSuperseded(ref.epoch().number(), newest);
      verdict = new Verdict.Unknown("superseded by token " + newest);
    } else if (ref.phase() == Phase.TRY) {
      verdict = barrier.computeIfAbsent(ref.key(), key -> act(ref, format, checker));
    } else {
      barrier.put(ref.key(Phase.TRY), new Verdict.Conflict("already compensated"));
      checker.onCompensation(ref.branch());
      verdict = new Verdict.Ok(new byte[0]);
    }
    events.note("service", "call", describe(ref) + ": " + verdict);
    return verdict;
  }

  private Verdict act(BranchRef ref, int format, SagaChecker checker) {
    if (events.random.chance(0.02)) {
      return new Verdict.No("declined");
    }
    checker.onEffect(ref.branch());
    return new Verdict.Ok(new Payload(format, ref.branch()).encode());
  }

  private static String describe(BranchRef ref) {
    return ref.key() + " attempt " + ref.attempt() + " token " + ref.epoch().number();
  }
}
