package io.quorate.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.check.Finding;
import io.quorate.demo.load.Victim;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that each check of {@link RunAudit} passes for a correct run and detects its violation. */
final class RunAuditTest {
  private static final Duration TIME = Duration.ofSeconds(15);

  private static Kill kill(Victim victim, boolean isFound, int inFlight) {
    return new Kill(victim, victim.lowerName(), 1, isFound, 10, inFlight, 0, TIME);
  }

  private static Outage outage(int answered, long unavailable) {
    return new Outage(1, 10, TIME, answered, unavailable, TIME);
  }

  private static List<String> broken(List<Finding> findings) {
    return findings.stream()
        .filter(finding -> !finding.holds())
        .map(finding -> finding.promise() + ": " + finding.figures())
        .toList();
  }

  @Test
  void at_least_one_kill_of_each_victim_must_interrupt_orders() {
    List<Victim> victims = List.of(Victim.ORDER, Victim.STOCK);
    Kill order = kill(Victim.ORDER, true, 9);
    Kill missed = kill(Victim.STOCK, true, 0);
    assertThat(broken(List.of(RunAudit.ofKills(victims, List.of(order, missed)))))
        .containsExactly(
            "each kill interrupted orders: 2 scripted kills, 1 without orders in progress: stock");
    Kill again = kill(Victim.STOCK, true, 1);
    assertThat(RunAudit.ofKills(victims, List.of(order, missed, again)).holds()).isTrue();
  }

  @Test
  void a_kill_has_to_leave_a_settlement_prepared() {
    Kill between = new Kill(Victim.ORDER, "order-1", 1, true, 10, 9, 2, TIME);
    assertThat(RunAudit.ofSettlement(List.of(between)).holds()).isTrue();
    assertThat(RunAudit.ofSettlement(List.of(kill(Victim.ORDER, true, 9))).holds()).isFalse();
  }

  @Test
  void only_findings_about_missed_faults_are_excused_in_a_short_run() {
    assertThat(RunAudit.ofOutage(null)).allMatch(one -> one.kind() == Finding.Kind.COVERAGE);
    assertThat(RunAudit.ofOutage(outage(100, 2)))
        .filteredOn(finding -> !finding.holds())
        .extracting(Finding::kind)
        .containsExactly(Finding.Kind.ALWAYS);
  }

  @Test
  void a_restarted_service_must_be_discovered_at_its_new_address() {
    Kill gateway = new Kill(null, "gateway", 1, true, 10, 9, 0, TIME);
    assertThat(RunAudit.ofRestarts(List.of(gateway)).holds()).isTrue();
    assertThat(
            broken(List.of(RunAudit.ofRestarts(List.of(gateway, kill(Victim.PAYMENT, false, 9))))))
        .containsExactly(
            "every restarted service was found at its new address: 2 restarted, 1 not found:"
                + " payment");
  }

  @Test
  void the_shop_must_keep_serving_during_an_etcd_outage() {
    assertThat(broken(RunAudit.ofOutage(outage(100, 0)))).isEmpty();
    assertThat(broken(RunAudit.ofOutage(outage(0, 0))))
        .containsExactly("orders were answered while etcd was down: 0 answered in 15.0 s");
    assertThat(broken(RunAudit.ofOutage(outage(100, 2))))
        .containsExactly("no call failed because etcd was down: 2 calls found no server");
  }

  @Test
  void the_outage_checks_fail_if_there_was_no_outage() {
    assertThat(RunAudit.ofOutage(null)).noneMatch(Finding::holds);
  }

  @Test
  void a_service_without_the_changed_setting_is_named() {
    Map<Victim, Boolean> all = Map.of(Victim.STOCK, true, Victim.PAYMENT, true);
    assertThat(RunAudit.ofSetting("connections", 16, all).holds()).isTrue();
    Map<Victim, Boolean> one = Map.of(Victim.STOCK, true, Victim.PAYMENT, false);
    assertThat(broken(List.of(RunAudit.ofSetting("connections", 16, one))))
        .containsExactly(
            "all services have the changed setting: connections=16 in 1 services, 1 without it:"
                + " payment");
  }
}
