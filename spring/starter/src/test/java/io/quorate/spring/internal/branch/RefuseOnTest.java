package io.quorate.spring.internal.branch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.tx.call.Causes;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.spring.Branch;
import io.quorate.spring.RefuseOn;
import java.sql.SQLException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DuplicateKeyException;

/**
 * Callers read the message of a {@code @RefuseOn} exception, but never the cause that it quotes.
 */
final class RefuseOnTest {
  private static final String SQL = "insert into card values ('4242')";

  static class Payments {
    @Branch(Phase.TRY)
    @RefuseOn(RuntimeException.class)
    void charge() {}
  }

  private static String reason(Throwable thrown) throws NoSuchMethodException {
    BranchMethod charge =
        BranchMethod.of(Payments.class.getDeclaredMethod("charge"), Payments.class);
    return Causes.withoutError("pay refused: " + ((Refusal) charge.translate(thrown)).reason());
  }

  private static RuntimeException wrap(Random random, Throwable cause, String quoted) {
    return switch (random.nextInt(3)) {
      case 0 -> new DuplicateKeyException("SQL [" + quoted + "]", cause);
      case 1 -> new IllegalStateException(cause + "; " + quoted, cause);
      default ->
          new RuntimeException(quoted, cause) {
            @Override
            public String toString() {
              return "Declined(" + (random.nextBoolean() ? getMessage() : "") + ")";
            }
          };
    };
  }

  @Test
  void a_quoted_cause_is_hidden_at_any_depth() throws Exception {
    for (int seed = 0; seed < 500; seed++) {
      var random = new Random(seed * 0x9E3779B97F4A7C15L);
      Throwable cause = new SQLException(SQL);
      for (int depth = random.nextInt(4); depth > 0; depth--) {
        cause = random.nextBoolean() ? wrap(random, cause, SQL) : new Exception("failed", cause);
      }

      assertThat(reason(wrap(random, cause, SQL))).as("seed %d", seed).doesNotContain("4242");
    }
  }

  @Test
  void a_message_that_quotes_no_cause_is_kept() throws Exception {
    assertThat(reason(new IllegalStateException("no funds"))).isEqualTo("pay refused: no funds");
    assertThat(reason(new IllegalStateException("no funds", new SQLException(SQL))))
        .isEqualTo("pay refused: no funds");
    assertThat(reason(new IllegalStateException("no funds", new SQLException(""))))
        .isEqualTo("pay refused: no funds");
  }
}
