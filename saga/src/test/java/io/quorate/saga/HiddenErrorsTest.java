package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.NotSent;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.testsupport.Scaled;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No exception's message reaches a saga's callers, except that of a {@link Refusal}. */
@Tag("scaled")
@SuppressWarnings("UnicodeInCode") // Applications may name their exceptions in any script.
final class HiddenErrorsTest {
  private static final String SECRET = "4242";
  private static final List<String> PIECES =
      List.of(
          "", ": ", " ", "\n", "card", "a.B", "pay refused: ", "HTTP 500: ", "cancelled: ", "卡");

  /** Describes itself as Lombok's {@code @Data} does, or with any other text. */
  private static class Described extends RuntimeException {
    private final String text;

    Described(String message, String text) {
      super(message);
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private static final class Unsent extends Described implements NotSent {
    Unsent(String message) {
      super(message, message);
    }
  }

  @SuppressWarnings("UnicodeInCode") // Java allows such names.
  private static final class 余额不足 extends RuntimeException {
    余额不足(String message) {
      super(message);
    }
  }

  private static String text(Random random) {
    var text = new StringBuilder();
    int secretAt = random.nextInt(4);
    for (int i = 0; i < 4; i++) {
      text.append(PIECES.get(random.nextInt(PIECES.size()))).append(i == secretAt ? SECRET : "");
    }
    return text.toString();
  }

  private static Exception exception(Random random) {
    String text = text(random);
    return switch (random.nextInt(8)) {
      case 0 -> new SQLException(text);
      case 1 -> new IllegalStateException(exception(random));
      case 2 -> new Described(text, text(random));
      case 3 -> new Described(text, Described.class.getName() + "(" + text + ")");
      case 4 -> new Described(text, null);
      case 5 -> new Unsent(text);
      case 6 -> new 余额不足(text);
      default -> new RuntimeException(text) {};
    };
  }

  /** Returns the reasons that the caller and the final action get. */
  private static List<String> reasons(Exception thrown, boolean isRefusal) {
    List<String> reasons = new ArrayList<>();
    Step.Work<String> fails =
        (call, order) -> {
          throw thrown;
        };
    var pay =
        Step.on(String.class)
            .compensatable("pay", fails, (call, order) -> {})
            .retry(Retry.never())
            .retryWindow(Duration.ZERO);
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .then(isRefusal ? pay.failOn(Exception.class) : pay)
            .onEnd((call, order) -> reasons.add(call.undoReason().orElseThrow()))
            .build();
    try (var sagas = TestSagas.open(saga)) {
      reasons.add(((Outcome.Undone<?>) sagas.run(saga, new TxId("order"), "lamp")).why());
    }
    return reasons;
  }

  @Test
  void callers_get_no_message_of_any_exception() {
    try (LongStream seeds = Scaled.seeds(300, 20_000)) {
      seeds.forEach(seed -> {
        var random = new Random(seed * 0x9E3779B97F4A7C15L);
        assertThat(reasons(exception(random), random.nextBoolean()))
            .as("seed %d", seed)
            .hasSize(2)
            .allMatch(reason -> reason.startsWith("pay ") && !reason.contains(SECRET));
      });
    }
  }

  @Test
  void callers_get_the_text_of_a_refusal() {
    assertThat(reasons(new Refusal("card " + SECRET + " has expired"), false))
        .containsOnly("pay refused: card 4242 has expired");
  }
}
