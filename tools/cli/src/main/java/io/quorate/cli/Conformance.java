package io.quorate.cli;

import static io.quorate.cli.ProbedBranch.Response.CONFLICT;
import static io.quorate.cli.ProbedBranch.Response.FENCED;
import static io.quorate.cli.ProbedBranch.Response.OK;
import static io.quorate.cli.ProbedBranch.Response.REFUSED;
import static io.quorate.core.tx.Phase.CANCEL;
import static io.quorate.core.tx.Phase.CONFIRM;
import static io.quorate.core.tx.Phase.TRY;

import io.quorate.cli.ProbedBranch.Response;
import io.quorate.cli.ProbedBranch.Violation;
import io.quorate.core.tx.Phase;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Takes a participant through the barrier's state table, with a new transaction for each check. */
final class Conformance {
  private static final int CONCURRENT_TRIES = 8;

  @FunctionalInterface
  private interface Check {
    void run(ProbedBranch branch) throws Violation, IOException, InterruptedException;
  }

  private final Probe probe;
  private final Effects effects;
  private final Receipts receipts;
  private final Duration timeout;
  private final PrintStream out;
  private int passed;
  private int failed;

  Conformance(Probe probe, Effects effects, Receipts receipts, Duration timeout, PrintStream out) {
    this.probe = probe;
    this.effects = effects;
    this.receipts = receipts;
    this.timeout = timeout;
    this.out = out;
  }

  /**
   * Prints a line for each check, and returns whether none failed.
   *
   * @param refusedPayload a request that the participant must refuse
   * @param isSaga leaves out the confirm phase
   * @throws IOException if the effects cannot be read, or change without a call
   */
  boolean run(byte[] payload, Optional<byte[]> refusedPayload, boolean isSaga)
      throws IOException, InterruptedException {
    String initial = effects.read();
    String again = effects.read();
    if (!again.equals(initial)) {
      throw new IOException(
          "--effects: changed without a call, %s (expected: no timestamps, and no other traffic)"
              .formatted(Effects.difference(initial, again)));
    }
    check(
        "try and cancel",
        payload,
        branch -> {
          branch.apply(TRY);
          branch.apply(CANCEL);
        });
    if (failed > 0) {
      skip("all other checks", "they depend on the first");
    } else {
      checkRepetitions(payload, effects.read().equals(initial));
      checkOrderAndFencing(payload);
      checkRefusal(refusedPayload, isSaga);
      if (isSaga) {
        skip("confirm", "--saga");
      } else {
        checkConfirm(payload);
      }
      checkReceipts();
    }
    out.printf(Locale.ROOT, "%d passed, %d failed%n", passed, failed);
    return failed == 0;
  }

  private void checkRepetitions(byte[] payload, boolean cancelRestores)
      throws IOException, InterruptedException {
    check("repeated try", payload, after(List.of(TRY), TRY, OK));
    check("repeated cancel", payload, after(List.of(TRY, CANCEL), CANCEL, OK));
    check(
        "repeated try from a new coordinator",
        payload,
        branch -> {
          branch.succeed(TRY);
          branch.takeOver();
          branch.expectNoEffect(TRY, OK);
        });
    if (cancelRestores) {
      check("concurrent tries", payload, this::raceTries);
    } else {
      skip("concurrent tries", "a cancel does not restore the earlier effects exactly");
    }
  }

  /** The effects are opaque, so a second application shows as what remains after the cancel. */
  private void raceTries(ProbedBranch branch) throws Violation, IOException, InterruptedException {
    String before = effects.read();
    branch.race(TRY, CONCURRENT_TRIES);
    branch.succeed(TRY);
    branch.succeed(CANCEL);
    String after = effects.read();
    if (!after.equals(before)) {
      throw new Violation(
          "the try took effect more than once: despite its cancel, the effects changed "
              + Effects.difference(before, after));
    }
  }

  private void checkOrderAndFencing(byte[] payload) throws IOException, InterruptedException {
    check(
        "cancel before its try",
        payload,
        branch -> {
          branch.expectNoEffect(CANCEL, OK);
          branch.expectNoEffect(CANCEL, OK);
        });
    check("try after its cancel", payload, after(List.of(CANCEL), TRY, REFUSED));
    check("repeated try after its cancel", payload, after(List.of(TRY, CANCEL), TRY, REFUSED));
    check(
        "stale fencing token",
        payload,
        branch -> {
          branch.succeed(TRY);
          branch.takeOver();
          branch.succeed(TRY); // Even a duplicate advances the token.
          branch.expectNoEffect(CANCEL, FENCED);
          branch.expectNoEffect(TRY, FENCED);
        });
  }

  private void checkRefusal(Optional<byte[]> payload, boolean isSaga)
      throws IOException, InterruptedException {
    if (payload.isEmpty()) {
      skip("refused try", "no --refused-payload");
      return;
    }
    check(
        "refused try",
        payload.get(),
        branch -> {
          branch.expectNoEffect(TRY, REFUSED);
          branch.expectNoEffect(TRY, REFUSED);
          if (!isSaga) {
            branch.expectNoEffect(CONFIRM, CONFLICT);
          }
          branch.expectNoEffect(CANCEL, OK);
        });
  }

  private void checkConfirm(byte[] payload) throws IOException, InterruptedException {
    check("confirm without a try", payload, after(List.of(), CONFIRM, CONFLICT));
    check("confirm after a cancel", payload, after(List.of(TRY, CANCEL), CONFIRM, CONFLICT));
    check("confirm after an empty rollback", payload, after(List.of(CANCEL), CONFIRM, CONFLICT));
    // One transaction for all of these, because its effect is permanent.
    check(
        "calls after a confirm",
        payload,
        branch -> {
          branch.succeed(TRY);
          branch.succeed(CONFIRM);
          branch.expectNoEffect(CONFIRM, OK);
          branch.expectNoEffect(TRY, OK);
          branch.expectNoEffect(CANCEL, CONFLICT);
        });
  }

  private void checkReceipts() {
    if (receipts.areOptionalAndAbsent()) {
      skip("receipts", Receipts.ABSENT);
    } else {
      receipts.fault().ifPresentOrElse(fault -> fail("receipts", fault), () -> pass("receipts"));
    }
  }

  /** Returns the check that, after these calls have succeeded, the last one has no effect. */
  private static Check after(List<Phase> earlier, Phase last, Response response) {
    return branch -> {
      for (Phase phase : earlier) {
        branch.succeed(phase);
      }
      branch.expectNoEffect(last, response);
    };
  }

  private void check(String name, byte[] payload, Check check)
      throws IOException, InterruptedException {
    ProbedBranch branch = new ProbedBranch(name, probe, effects, receipts, timeout, payload);
    try {
      check.run(branch);
      pass(name);
    } catch (Violation violation) {
      fail(name, String.valueOf(violation.getMessage()));
    } finally {
      branch.release();
    }
  }

  private void pass(String name) {
    passed++;
    out.println("ok    " + name);
  }

  private void fail(String name, String fault) {
    failed++;
    out.println("FAIL  " + name + ": " + fault);
  }

  private void skip(String name, String reason) {
    out.println("skip  " + name + ": " + reason);
  }
}
