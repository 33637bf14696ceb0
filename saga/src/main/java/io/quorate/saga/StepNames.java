package io.quorate.saga;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.call.Causes.Mark;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names that a step had before migrations, which determine its idempotency keys and the slot in
 * which its signal is stored.
 *
 * <p>A step that is renamed after it has begun keeps its keys, and the migration record lists it in
 * {@code keptKeys}. The first releases of Quorate switched to the new name instead, and a record
 * without that list does not show which behaviour applied. If a step was unfinished at such a
 * migration, its action may therefore have run under either name. Calling under the wrong one would
 * repeat the effect or miss it, and calling under both could refund twice, so an operator decides.
 *
 * @param former its name before each migration, oldest first
 * @param calledAs the name in its keys, if it had begun before a migration
 * @param perhapsCalledAs the other names under which its action may have run
 * @param confirmed the phase that an operator has allowed to run despite those names
 */
record StepNames(
    List<String> former,
    @Nullable String calledAs,
    List<String> perhapsCalledAs,
    @Nullable Phase confirmed) {
  static final StepNames NONE = new StepNames(List.of(), null, List.of(), null);

  static void requireValid(String what, String name) {
    requireNonNull(name, "name");
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]*")
        || name.length() > BranchRef.BRANCH_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "%s: \"%s\" (expected: 1..%d letters, digits, '.', '_' or '-', a letter or digit first)"
              .formatted(what, name, BranchRef.BRANCH_LENGTH_MAX));
    }
  }

  StepNames migratedFrom(String name, boolean keepsKeys) {
    return new StepNames(
        plus(former, name),
        calledAs == null && keepsKeys ? name : calledAs,
        perhapsCalledAs,
        confirmed);
  }

  StepNames alsoPerhapsCalledAs(String name) {
    return name.equals(calledAs) || perhapsCalledAs.contains(name)
        ? this
        : new StepNames(former, calledAs, plus(perhapsCalledAs, name), null);
  }

  StepNames confirm(Phase phase) {
    return new StepNames(former, calledAs, perhapsCalledAs, phase);
  }

  /** Returns why a call needs an operator's decision, or {@code null} if it can be made. */
  @Nullable String ambiguity(Phase phase) {
    if (perhapsCalledAs.isEmpty() || confirmed == phase) {
      return null;
    }
    return "%s, so its action may have run as %s or as %s; check the participant. RETRY %s"
        .formatted(
            Mark.AMBIGUOUS_NAME.with(""),
            calledAs,
            String.join(" or ", perhapsCalledAs),
            phase == Phase.TRY ? "repeats it as " + calledAs : "compensates it under each name");
  }

  private static List<String> plus(List<String> names, String name) {
    List<String> all = new ArrayList<>(names);
    all.add(name);
    return List.copyOf(all);
  }
}
