package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FactCodecTest {
  private static final Instant AT = Instant.parse("2026-01-02T03:04:05.678901234Z");

  private static final List<SagaFact.Outline> OUTLINE =
      List.of(
          new SagaFact.Outline("a", StepKind.COMPENSATABLE, true, Set.of(), StepRole.CALL, false),
          new SagaFact.Outline("b", StepKind.PIVOT, false, Set.of("a"), StepRole.CALL, false),
          new SagaFact.Outline(
              "c", StepKind.RETRIABLE, false, Set.of("a", "b"), StepRole.FOR_EACH, true));

  private static List<SagaFact> every() {
    List<SagaFact> facts =
        new ArrayList<>(
            List.of(
                new SagaFact.Began(new byte[] {1, 2}, AT, null, Durability.EVERY_STEP, OUTLINE, ""),
                new SagaFact.Began(
                    new byte[0], AT, AT, Durability.START_DURABLE, List.of(), "orders"),
                new SagaFact.Locked("a"),
                new SagaFact.Selected("a", false),
                new SagaFact.Waiting("a", AT),
                new SagaFact.Signaled("a", new byte[] {1}, AT, "support", "ticket"),
                new SagaFact.TimedOut("a"),
                new SagaFact.Items("a", List.of(new byte[] {1}, new byte[0])),
                new SagaFact.Done("päck/a", new byte[] {0, -1}),
                new SagaFact.Refused("a", "no"),
                new SagaFact.Decided("why", List.of("a", "b")),
                new SagaFact.Undone("a"),
                new SagaFact.Migrated(
                    1, 2, Map.of("a", "b", "c", "d"), new byte[] {9}, OUTLINE, List.of()),
                new SagaFact.Ended(true),
                new SagaFact.Ended(false)));
    for (Verdict verdict :
        List.of(
            new Verdict.Ok(new byte[] {1}),
            new Verdict.No("no"),
            new Verdict.Conflict("fact"),
            new Verdict.Unknown("lost"),
            new Verdict.Ongoing(Duration.ofSeconds(2)))) {
      facts.add(new SagaFact.Replied("a", Phase.CANCEL, verdict));
    }
    for (Phase phase : Phase.values()) {
      facts.add(new SagaFact.Tried("a", phase, 3, AT, "lost"));
      facts.add(new SagaFact.Parked("a", phase, 3, "lost"));
      facts.add(new SagaFact.Conflicted("a", phase, "fact"));
    }
    for (Resolution.Action action : Resolution.Action.values()) {
      facts.add(new SagaFact.Resolved(new Resolution("a", action, "ann", "ticket"), AT));
    }
    return facts;
  }

  @Test
  void every_fact_survives_a_round_trip() throws Exception {
    byte[] prefix = {7, 7, 7};
    byte[] body = FactCodec.encode(prefix, every());
    assertThat(FactCodec.decode(body, prefix.length))
        .usingRecursiveFieldByFieldElementComparator()
        .isEqualTo(every());
  }

  @Test
  void the_encoding_matches_the_documented_format() {
    byte[] body =
        FactCodec.encode(
            new byte[0],
            List.of(new SagaFact.Done("ab", new byte[] {5}), new SagaFact.Ended(true)));
    assertThat(HexFormat.of().formatHex(body))
        .isEqualTo("01" + "0002" + "04" + "000000026162" + "0000000105" + "0c" + "01");
  }

  @Test
  void a_newer_format_an_unknown_tag_and_trailing_bytes_are_rejected() {
    assertThatThrownBy(() -> FactCodec.decode(new byte[] {2, 0, 0}, 0))
        .isInstanceOf(UnreadableHistoryException.class)
        .hasMessageContaining("format 2");
    assertThatThrownBy(() -> FactCodec.decode(new byte[] {1, 0, 1, 99}, 0))
        .hasMessageContaining("tag 99");
    assertThatThrownBy(() -> FactCodec.decode(new byte[] {1, 0, 0, 1}, 0))
        .hasMessageContaining("1 unexpected bytes at its end");
  }

  @Test
  void corrupt_bytes_throw_only_unreadable_history_exceptions() {
    long seed = 20261123;
    Random random = new Random(seed);
    byte[] body = FactCodec.encode(new byte[0], every());
    for (int round = 0; round < 20_000; round++) {
      byte[] damaged = Arrays.copyOf(body, random.nextInt(body.length + 1));
      for (int flips = random.nextInt(4); flips > 0 && damaged.length > 0; flips--) {
        damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
      }
      try {
        FactCodec.decode(damaged, 0);
      } catch (UnreadableHistoryException expected) {
        assertThat(expected).hasMessageNotContaining("null");
      } catch (RuntimeException leak) {
        throw new AssertionError("seed " + seed + " round " + round, leak);
      }
    }
  }

  @Test
  void a_long_reason_is_truncated() throws Exception {
    byte[] body =
        FactCodec.encode(new byte[0], List.of(new SagaFact.Refused("a", "x".repeat(5_000))));
    assertThat(((SagaFact.Refused) FactCodec.decode(body, 0).getFirst()).reason())
        .hasSize(1_001)
        .endsWith("…");
  }

  @Test
  void the_stored_codes_of_roles_and_control_flow_are_fixed() {
    assertThat(StepRole.values())
        .startsWith(
            StepRole.CALL, StepRole.REQUEST, StepRole.AWAIT, StepRole.SLEEP, StepRole.FOR_EACH);
    assertThat(every())
        .filteredOn(SagaFact.Flow.class::isInstance)
        .extracting(fact -> (int) SagaRequests.encode(fact)[3])
        .startsWith(14, 15, 16, 17, 18, 19);
  }
}
