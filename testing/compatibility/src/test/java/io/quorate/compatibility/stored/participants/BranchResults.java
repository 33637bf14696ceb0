package io.quorate.compatibility.stored.participants;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.SpringApplications;
import io.quorate.compatibility.stored.Store;
import io.quorate.compatibility.stored.transactions.Logs;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.spring.Branch;
import java.time.Instant;
import java.util.List;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.http.ResponseEntity;

/** The stored results of {@link Branch} methods, which the barrier returns to a repeated call. */
public final class BranchResults implements Store {
  record Receipt(String when, List<Integer> cents) {}

  @SpringBootConfiguration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Payments {
    @Branch(Phase.TRY)
    public Receipt plain(BranchRef ref, String when) {
      return new Receipt(when, List.of(5, 7));
    }

    @Branch(Phase.TRY)
    public ResponseEntity<Receipt> entity(BranchRef ref, String when) {
      return ResponseEntity.status(201).header("Location", "/" + when).body(plain(ref, when));
    }

    @Branch(Phase.TRY)
    public void refuse(BranchRef ref, String when) {
      throw new Refusal("no funds " + when);
    }
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    String when = "again";
    try (var application = SpringApplications.start(Logs.h2(fixture.directory), Payments.class)) {
      Payments payments = application.getBean(Payments.class);
      fixture.report("a value: " + payments.plain(ref("plain"), when));
      var entity = payments.entity(ref("entity"), when);
      fixture.report(
          "an entity: %d %s %s"
              .formatted(
                  entity.getStatusCode().value(),
                  entity.getHeaders().getLocation(),
                  entity.getBody()));
      try {
        payments.refuse(ref("refuse"), when);
      } catch (Refusal refusal) {
        fixture.report("a refusal: " + refusal.getMessage());
      }
    }
  }

  private static BranchRef ref(String branch) {
    return new BranchRef(
        new TxId("order/7"),
        branch,
        Phase.TRY,
        1,
        new Epoch("released", 1),
        Instant.parse("2020-01-01T00:00:00Z"));
  }
}
