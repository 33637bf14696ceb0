package io.quorate.spring.internal.branch;

import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.sql.SqlFailures;
import java.sql.SQLException;
import org.springframework.dao.ConcurrencyFailureException;

/**
 * Recognizes optimistic locking failures, deadlocks and serialization failures.
 *
 * <p>Spring does not translate all of them into {@link ConcurrencyFailureException}: not those of
 * the barrier's own statements, nor those of an {@code EntityManager} outside a repository. It does
 * translate lock timeouts, which are excluded because each repeat would block a connection again.
 */
final class LostRaces {
  private static final int CAUSES_MAX = 10;

  /** Matched by name, because JPA is optional. */
  private static final String JPA_CONFLICT = "jakarta.persistence.OptimisticLockException";

  private LostRaces() {}

  /** Returns whether an exception or one of its causes is such a failure. A refusal never is. */
  static boolean isLostRace(Throwable thrown) {
    boolean isLost = false;
    Throwable each = thrown;
    for (int depth = 0; each != null && depth < CAUSES_MAX; depth++, each = each.getCause()) {
      SqlFailures kind = each instanceof SQLException sql ? SqlFailures.of(sql) : SqlFailures.OTHER;
      if (kind == SqlFailures.BLOCKED || each instanceof Refusal) {
        return false;
      }
      isLost |=
          each instanceof ConcurrencyFailureException
              || kind == SqlFailures.CONTENTION
              || each.getClass().getName().equals(JPA_CONFLICT);
    }
    return isLost;
  }
}
