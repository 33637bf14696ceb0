package io.quorate.gateway.internal.guard;

import io.quorate.resilience.Importance;
import java.util.Optional;

/**
 * What holds for the calls of one service.
 *
 * @param callers by what they are known
 * @param isPublic whether they need not
 * @param limit of each caller; one that is not known has the limit of its address
 * @param importance that the service is told
 */
public record GuardRules(
    String service,
    Callers callers,
    boolean isPublic,
    Optional<Rate> limit,
    Optional<Importance> importance) {
  /** Nothing is asked, and nothing refused. */
  public static GuardRules none(String service) {
    return new GuardRules(service, Callers.UNKNOWN, true, Optional.empty(), Optional.empty());
  }

  /** The generated one builds method handles for all components, which delays the start. */
  @Override
  public int hashCode() {
    return service.hashCode();
  }
}
