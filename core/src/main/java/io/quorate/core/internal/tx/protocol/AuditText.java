package io.quorate.core.internal.tx.protocol;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;

/** Validates the name and the reason that are recorded with an operator's action. */
public final class AuditText {
  private AuditText() {}

  /** Throws {@link IllegalArgumentException} if either text is blank or too long. */
  public static void require(String by, String why, int lengthMax) {
    requireText("by", by, lengthMax);
    requireText("why", why, lengthMax);
  }

  /** Checks the texts of a cancellation, which may have any length. */
  public static void requireNotBlank(String by, String why) {
    require(by, why, Integer.MAX_VALUE);
  }

  /** Returns the name that a cancellation stores, which is at most as long as a resolution's. */
  public static String storedName(String by, int lengthMax) {
    String name = by.strip();
    return name.substring(0, Math.min(name.length(), lengthMax));
  }

  /** Returns the end of the reason of an operator's cancellation, which callers see too. */
  public static String signature(String by) {
    return " (by " + by + ")";
  }

  private static void requireText(String field, String value, int lengthMax) {
    if (requireNonNull(value, field).isBlank()) {
      throw new IllegalArgumentException(field + ": blank (expected: a name or reason, for audit)");
    }
    Require.atMost(field, value.length(), lengthMax, "characters");
  }
}
