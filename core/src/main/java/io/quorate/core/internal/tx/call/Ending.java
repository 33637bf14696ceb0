package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.Verdict;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** How the application's code ended. */
public sealed interface Ending {
  /** The code returned. A plain return is an {@code Ok}. */
  record Returned(Verdict verdict) implements Ending {}

  /**
   * The code threw.
   *
   * @param isRefusal whether the exception is a {@code Refusal}, or of a type declared as one
   */
  record Threw(Throwable thrown, boolean isRefusal) implements Ending {
    private static final int CAUSES_MAX = 10;

    /** Returns whether the exception or one of its causes matches. */
    boolean matches(Predicate<Throwable> test) {
      return find(test).isPresent();
    }

    /** Returns the first that matches, of the exception and its causes. */
    Optional<Throwable> find(Predicate<Throwable> test) {
      return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
          .limit(CAUSES_MAX)
          .filter(test)
          .findFirst();
    }
  }

  /** Returns whether this ending only passes on the response of an exchange. */
  default boolean reports(Exchange exchange) {
    return switch (this) {
      case Returned(Verdict verdict) -> verdict.equals(exchange.verdict());
      case Threw threw -> threw.matches(exchange.isReportedBy());
    };
  }
}
