package io.quorate.demo;

import io.quorate.demo.check.Finding;
import io.quorate.demo.load.Victim;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the injected faults hit live traffic and that service discovery kept working.
 *
 * <p>A fault that hit no traffic counts as a broken invariant, unless the run had fewer than 200
 * orders per kill or a visitor took control.
 */
final class RunAudit {
  private RunAudit() {}

  /** Checks that each scripted kill interrupted orders. */
  static Finding ofKills(List<Victim> victims, List<Kill> kills) {
    List<String> missed = new ArrayList<>();
    for (Victim victim : victims) {
      if (kills.stream().noneMatch(kill -> kill.victim() == victim && kill.inFlight() > 0)) {
        missed.add(victim.lowerName());
      }
    }
    return new Finding(
            "each kill interrupted orders",
            "%d scripted kills, %d without orders in progress%s"
                .formatted(victims.size(), missed.size(), names(missed)),
            missed.isEmpty())
        .ofCoverage();
  }

  /** Checks that each killed process was found again after its restart. */
  static Finding ofRestarts(List<Kill> kills) {
    List<String> lost = kills.stream().filter(kill -> !kill.isFound()).map(Kill::process).toList();
    return new Finding(
        "every restarted service was found at its new address",
        "%d restarted, %d not found%s".formatted(kills.size(), lost.size(), names(lost)),
        lost.isEmpty());
  }

  /** Checks that a kill left prepared transactions for the other replica to commit. */
  static Finding ofSettlement(List<Kill> kills) {
    int prepared = kills.stream().mapToInt(Kill::prepared).sum();
    return new Finding(
            "a kill interrupted a two-phase commit",
            "%d transactions were left prepared".formatted(prepared),
            prepared > 0)
        .ofCoverage();
  }

  /**
   * Checks that the shop kept serving orders during the etcd outage.
   *
   * @param outage the measurements, or null if all orders completed before etcd could be killed
   */
  static List<Finding> ofOutage(@Nullable Outage outage) {
    int answered = outage == null ? 0 : outage.answered();
    double seconds = outage == null ? 0 : outage.observed().toNanos() / 1e9;
    long unavailable = outage == null ? 0 : outage.unavailable();
    Finding served =
        new Finding(
            "orders were answered while etcd was down",
            String.format(Locale.ROOT, "%,d answered in %.1f s", answered, seconds),
            answered > 0);
    Finding noFailure =
        new Finding(
            "no call failed because etcd was down",
            String.format(Locale.ROOT, "%,d calls found no server", unavailable),
            outage != null && unavailable == 0);
    return List.of(served.ofCoverage(), outage == null ? noFailure.ofCoverage() : noFailure);
  }

  /**
   * Checks that all services applied a changed setting.
   *
   * @param isChanged whether each service reports the new value
   */
  static Finding ofSetting(String setting, int value, Map<Victim, Boolean> isChanged) {
    List<String> others =
        isChanged.entrySet().stream()
            .filter(service -> !service.getValue())
            .map(service -> service.getKey().lowerName())
            .toList();
    return new Finding(
        "all services have the changed setting",
        "%s=%d in %d services, %d without it%s"
            .formatted(
                setting, value, isChanged.size() - others.size(), others.size(), names(others)),
        others.isEmpty());
  }

  private static String names(List<String> services) {
    return services.isEmpty() ? "" : ": " + String.join(", ", services);
  }
}
