package io.quorate.core.tx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValueTypesTest {
  private static final Epoch EPOCH = new Epoch("me", 1);

  private static BranchRef ref(String tx, String branch) {
    return new BranchRef(new TxId(tx), branch, Phase.TRY, 1, EPOCH, Instant.EPOCH);
  }

  @Test
  void an_id_may_have_at_most_128_characters() {
    assertThat(new TxId("x".repeat(128)).value()).hasSize(128);
    assertThatThrownBy(() -> new TxId("x".repeat(129)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("tx: ")
        .hasMessageContaining("129 characters; expected: 1..128");
  }

  @Test
  void an_id_with_an_invalid_character_is_rejected_with_its_position() {
    for (String bad : List.of("", "a b", "a\nb", "ä", "a\u0000")) {
      assertThatThrownBy(() -> new TxId(bad)).isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> new TxId("order\n7")).hasMessageContaining("U+000A at 5");
  }

  @Test
  void no_two_branches_share_a_key() {
    assertThat(ref("a/b", "c").key()).isNotEqualTo(ref("a", "b/c").key());
    assertThat(ref("a#b", "c").key()).isNotEqualTo(ref("a", "b").key());
    assertThatThrownBy(() -> ref("a", "b#c"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("branch: \"b#c\" (expected: without '#')");
  }

  @Test
  void a_key_depends_on_the_phase_but_not_on_the_attempt_or_epoch() {
    BranchRef first = ref("a", "b");
    BranchRef later =
        new BranchRef(
            first.tx(), "b", Phase.TRY, 7, new Epoch("other", 9), Instant.EPOCH.plusSeconds(1));
    assertThat(later.key()).isEqualTo(first.key());
    assertThat(first.key(Phase.CANCEL)).isNotEqualTo(first.key(Phase.TRY));
  }

  @Test
  void out_of_range_attempts_epochs_and_poll_delays_are_rejected() {
    assertThatThrownBy(() -> new BranchRef(new TxId("a"), "b", Phase.TRY, 0, EPOCH, Instant.EPOCH))
        .hasMessage("attempt: 0 (expected: >= 1)");
    assertThatThrownBy(() -> new Epoch("me", -1)).hasMessage("number: -1 (expected: >= 0)");
    assertThatThrownBy(() -> new Verdict.Ongoing(Duration.ofMillis(-1)))
        .hasMessageContaining("pollAfter: PT-0.001S");
  }
}
