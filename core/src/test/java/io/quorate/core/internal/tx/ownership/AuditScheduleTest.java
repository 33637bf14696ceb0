package io.quorate.core.internal.tx.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class AuditScheduleTest {
  private static final Duration LEASE = Duration.ofSeconds(10);
  private long nanos;
  private final AuditSchedule audits = new AuditSchedule(() -> nanos, this::now, LEASE);

  private Instant now() {
    return Instant.EPOCH.plusNanos(nanos);
  }

  private Instant afterLease() {
    assertThat(audits.next()).isEmpty();
    nanos += LEASE.toNanos();
    return audits.next().orElseThrow();
  }

  @Test
  void a_healthy_replica_audits_overlapping_periods_and_occasionally_everything() {
    assertThat(audits.next()).contains(Instant.MIN);
    for (int i = 0; i < AuditSchedule.AUDITS; i++) {
      Instant previous = now();
      assertThat(afterLease()).isEqualTo(previous.minus(LEASE));
    }
    assertThat(afterLease()).isEqualTo(Instant.MIN);
  }

  @Test
  void a_failure_is_followed_by_complete_audits_in_case_its_write_commits_late() {
    assertThat(audits.next()).isPresent();
    audits.onFailure();
    assertThat(audits.next()).contains(Instant.MIN);
    for (int i = 1; i < AuditSchedule.AUDITS; i++) {
      assertThat(afterLease()).isEqualTo(Instant.MIN);
    }
    assertThat(afterLease()).isAfter(Instant.MIN);
  }
}
