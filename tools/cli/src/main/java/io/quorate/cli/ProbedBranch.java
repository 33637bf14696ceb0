package io.quorate.cli;

import io.quorate.cli.Probe.Reply;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** The only branch of a new transaction. Calls are judged by response, effect and receipt. */
final class ProbedBranch {
  private static final Duration POLL_MIN = Duration.ofMillis(50);

  /** The participant has broken a rule, as the message describes. */
  static final class Violation extends Exception {
    private static final long serialVersionUID = 1;

    Violation(String message) {
      super(message);
    }
  }

  /** The responses that a call may require. */
  enum Response {
    OK("2xx"),
    REFUSED("409 with Tx-Refused"),
    CONFLICT("409 with Tx-Conflict"),
    FENCED("an error status, such as 500");

    private final String description;

    Response(String description) {
      this.description = description;
    }

    boolean matches(Reply reply) {
      return switch (reply.verdict()) {
        case Verdict.Ok ok -> this == OK;
        case Verdict.No no -> this == REFUSED;
        case Verdict.Conflict conflict -> this == CONFLICT;
        // A timeout or a broken connection does not show that the call was rejected.
        case Verdict.Unknown unknown ->
            this == FENCED && reply.status() >= 400 && reply.status() < 600;
        case Verdict.Ongoing ongoing -> false;
      };
    }
  }

  private final String check;
  private final Probe probe;
  private final Effects effects;
  private final Receipts receipts;
  private final Duration timeout;
  private final byte[] payload;
  private final TxId tx = new TxId("check-" + UUID.randomUUID());
  private final Instant started = Instant.now().truncatedTo(ChronoUnit.MILLIS);
  private final Map<Phase, Integer> attempts = new ConcurrentHashMap<>();
  private final Map<Phase, byte[]> results = new ConcurrentHashMap<>();

  // Numbers of different lengths reveal a participant that compares them as text.
  private long epoch = 9;

  ProbedBranch(
      String check,
      Probe probe,
      Effects effects,
      Receipts receipts,
      Duration timeout,
      byte[] payload) {
    this.check = check;
    this.probe = probe;
    this.effects = effects;
    this.receipts = receipts;
    this.timeout = timeout;
    this.payload = payload;
  }

  /** Continues as the successor of the coordinator that has called so far. */
  void takeOver() {
    epoch++;
  }

  /** Sends a call that must succeed and change the effects. */
  void apply(Phase phase) throws Violation, IOException, InterruptedException {
    String before = effects.read();
    succeed(phase);
    if (effects.read().equals(before)) {
      throw new Violation(
          "the %s succeeded, but the effects did not change".formatted(name(phase)));
    }
  }

  /** Sends a call that must succeed, whatever its effect. */
  void succeed(Phase phase) throws Violation, InterruptedException {
    judge("the " + name(phase), phase, send(phase, epoch), Response.OK);
  }

  /** Sends a call that must get this response and must not change the effects. */
  void expectNoEffect(Phase phase, Response response)
      throws Violation, IOException, InterruptedException {
    boolean isStale = response == Response.FENCED;
    String kind = isStale ? "stale " : attempts.containsKey(phase) ? "repeated " : "";
    String call = "the " + kind + name(phase);
    String before = effects.read();
    Reply reply = send(phase, isStale ? epoch - 1 : epoch);
    String after = effects.read();
    if (!after.equals(before)) {
      throw new Violation(
          "%s took effect: it returned %s, and the effects changed %s"
              .formatted(call, describe(reply.verdict()), Effects.difference(before, after)));
    }
    judge(call, phase, reply, response);
  }

  /**
   * Sends copies of a call concurrently. Any response is allowed, as a coordinator would retry, but
   * a success or a final receipt must report that the call has applied.
   */
  void race(Phase phase, int copies) throws InterruptedException {
    Callable<Reply> call = () -> send(phase, epoch);
    try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Reply> sent : callers.invokeAll(Collections.nCopies(copies, call))) {
        Reply reply = sent.resultNow();
        if (reply.verdict() instanceof Verdict.Ok
            || (reply.receipt() != null && reply.receipt() != Receipt.ROLLED_BACK)) {
          receipts.expect(check, "a concurrent " + name(phase), reply, Receipt.APPLIED);
        }
      }
    }
  }

  /** Releases what the branch still holds, if the participant allows it. */
  void release() throws InterruptedException {
    if (attempts.containsKey(Phase.TRY)) {
      send(Phase.CANCEL, epoch);
    }
  }

  private void judge(String call, Phase phase, Reply reply, Response expected) throws Violation {
    Verdict verdict = reply.verdict();
    if (!expected.matches(reply)) {
      throw new Violation(
          "%s returned %s (expected: %s)".formatted(call, describe(verdict), expected.description));
    }
    if (verdict instanceof Verdict.Ok ok
        && !Arrays.equals(ok.result(), results.computeIfAbsent(phase, first -> ok.result()))) {
      throw new Violation(call + " returned a different body (expected: the stored result)");
    }
    receipts.expect(check, call, reply, receiptFor(phase, expected));
  }

  private Receipt receiptFor(Phase phase, Response response) {
    return switch (response) {
      case OK ->
          phase == Phase.CANCEL && !results.containsKey(Phase.TRY)
              ? Receipt.EMPTY
              : Receipt.APPLIED;
      case REFUSED -> Receipt.REFUSED;
      case CONFLICT, FENCED -> Receipt.ROLLED_BACK;
    };
  }

  /** Polls for as long as the participant responds with 425, up to the timeout. */
  private Reply send(Phase phase, long number) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Epoch token = new Epoch("check-" + number, number);
    while (true) {
      int attempt = attempts.merge(phase, 1, Integer::sum);
      Reply reply = probe.call(new BranchRef(tx, "check", phase, attempt, token, started), payload);
      if (!(reply.verdict() instanceof Verdict.Ongoing ongoing)) {
        return reply;
      }
      Duration delay = ongoing.pollAfter().compareTo(POLL_MIN) < 0 ? POLL_MIN : ongoing.pollAfter();
      if (delay.toNanos() > deadline - System.nanoTime()) {
        return reply;
      }
      Thread.sleep(delay);
    }
  }

  private static String name(Phase phase) {
    return phase.name().toLowerCase(Locale.ROOT);
  }

  private static String describe(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Ok ok -> "2xx";
      case Verdict.No no -> "the refusal \"" + no.reason() + '"';
      case Verdict.Conflict conflict -> "the conflict \"" + conflict.fact() + '"';
      case Verdict.Unknown unknown -> "the error \"" + unknown.cause() + '"';
      case Verdict.Ongoing ongoing -> "425 for longer than --timeout";
    };
  }
}
