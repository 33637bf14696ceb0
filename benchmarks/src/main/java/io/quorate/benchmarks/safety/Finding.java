package io.quorate.benchmarks.safety;

import io.quorate.benchmarks.kit.Banks;
import io.quorate.benchmarks.kit.TransferMain;
import java.util.Locale;
import java.util.Optional;

/**
 * What became of one transfer.
 *
 * @param subject who was to make it
 * @param trap what went wrong meanwhile
 * @param verdict in a word
 * @param evidence what the databases hold and what the application was told
 */
public record Finding(String subject, String trap, Verdict verdict, String evidence) {

  /** What can become of a transfer, or of a test. */
  public enum Verdict {
    /** Both databases have it. */
    ATOMIC(true),
    /** Neither has it, and the application was not told that it committed. */
    REFUSED(true),
    /** A database has dropped its part by itself, and the application was told so. */
    REPORTED(true),
    /**
     * One database has it and the other has not, or the application was told the opposite of what
     * both did.
     */
    LOST(false),
    /** A branch is still prepared and keeps its locks, though time for recovery was given. */
    STUCK(false),
    /** This machine lacks what it takes. */
    SKIPPED(true),
    /** The test itself failed, and says nothing about the subject. */
    FAILED(false);

    private final boolean safe;

    Verdict(boolean safe) {
      this.safe = safe;
    }

    /** Whether nothing speaks against the subject. */
    public boolean isSafe() {
      return safe;
    }

    String inWords() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static Finding of(
      String subject, Trap trap, Optional<String> told, Bank.Books first, Bank.Books second) {
    return new Finding(
        subject,
        trap.name(),
        verdict(trap, told, first, second),
        "%s, %s; told: %s".formatted(first, second, told.orElse("nothing")));
  }

  private static Verdict verdict(
      Trap trap, Optional<String> told, Bank.Books first, Bank.Books second) {
    if (first.prepared() + second.prepared() > 0) {
      return Verdict.STUCK;
    }
    if (first.cents() + second.cents() != 2 * Banks.CENTS) {
      boolean isTold =
          told.filter(words -> words.matches(".*(Hazard|HeuristicMixed).*")).isPresent();
      return trap == Trap.BRANCH_ROLLED_BACK && isTold ? Verdict.REPORTED : Verdict.LOST;
    }
    if (first.cents() != Banks.CENTS) {
      return told.filter(words -> words.matches("(\\w*RollbackException|NotDone: Undone).*"))
              .isPresent()
          ? Verdict.LOST
          : Verdict.ATOMIC;
    }
    return told.filter(TransferMain.COMMITTED::equals).isPresent() ? Verdict.LOST : Verdict.REFUSED;
  }
}
