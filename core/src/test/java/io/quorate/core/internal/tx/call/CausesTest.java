package io.quorate.core.internal.tx.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.grpc.TxGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class CausesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          an earlier call may still be in progress: HTTP 409                       | InProgress
          rejected before it was sent: open                                        | NotSent
          the result cannot be stored: too long                                    | Unstorable
          began before what this participant remembers: look by hand               | TooOld
          HTTP 500: began before what this participant remembers: look by hand     | TooOld
          HTTP 500: lost a race: OptimisticLockException                           | Ordinary
          out of patience: rejected before it was sent: open                       | Ordinary
          java.io.IOException: rejected before it was sent: by another application | Ordinary
          """)
  void released_texts_keep_their_meaning(String cause, String kind) {
    Failure failure = Causes.decode(cause);

    assertThat(failure.getClass().getSimpleName()).isEqualTo(kind);
    assertThat(failure.toVerdict().cause()).isEqualTo(cause);
  }

  static Stream<Class<?>> kinds() {
    return Stream.of(Failure.class.getPermittedSubclasses());
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void kind_and_delay_cross_every_transport_with_a_cause_of_any_length(Class<?> kind)
      throws ReflectiveOperationException {
    for (int length : new int[] {0, 440, 490, 5_000}) {
      var failure = (Failure) kind.getConstructor(String.class).newInstance("x".repeat(length));
      Verdict.Unknown sent = failure.toVerdict().retryAfter(Duration.ofMinutes(1));
      HttpVerdicts.Response response = HttpVerdicts.render(sent);

      for (Verdict received :
          List.of(
              HttpVerdicts.parse(
                  response.status(),
                  name -> Optional.ofNullable(response.headers().get(name)),
                  response.body(),
                  false),
              TxGrpc.verdictOf(Assertions.catchThrowable(() -> TxGrpc.resultOf(sent))))) {
        assertThat(Failure.of((Verdict.Unknown) received)).isInstanceOf(kind);
        assertThat(((Verdict.Unknown) received).pause(Duration.ZERO)).hasMinutes(1);
      }
    }
  }
}
