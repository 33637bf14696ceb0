package io.quorate.core.internal.tx.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.remote.TxHeaders;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class AttemptTest {
  @Test
  void a_receipt_proves_that_an_action_has_applied_and_its_headers_do_not() {
    var ref = new BranchRef(new TxId("a"), "pay", Phase.TRY, 1, new Epoch("a", 1), Instant.EPOCH);
    try (Attempt step = Attempt.ofStep(ref, new Check.Default())) {
      assertThat(TxHeaders.render(ref)).containsEntry(TxHeaders.ID, "a");
      assertThat(step.isApplied()).isFalse();

      Receipt.parse("applied a#pay/TRY", ref).orElseThrow().issue(ref);

      assertThat(step.isApplied()).isTrue();
    }
  }
}
