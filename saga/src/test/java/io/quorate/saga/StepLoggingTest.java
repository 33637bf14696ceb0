package io.quorate.saga;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.MDC;
import org.slf4j.helpers.BasicMDCAdapter;
import org.slf4j.spi.MDCAdapter;

/** What a step's own log lines show, and what the coordinator logs about its code. */
@Isolated
final class StepLoggingTest extends Running {
  private final List<String> labels = new ArrayList<>();

  /** The tests' provider has no MDC. */
  private void installMdc() throws ReflectiveOperationException {
    var install = MDC.class.getDeclaredMethod("setMDCAdapter", MDCAdapter.class);
    install.setAccessible(true);
    MDCAdapter before = MDC.getMDCAdapter();
    install.invoke(null, new BasicMDCAdapter());
    opened(() -> install.invoke(null, before));
  }

  private <T> T log(String line, T result) {
    labels.add(
        String.join(
            " ",
            line,
            MDC.get("quorate.tx.id"),
            MDC.get("quorate.tx.branch"),
            MDC.get("quorate.tx.attempt")));
    return result;
  }

  @Test
  void every_call_names_its_saga_without_the_namespace_and_restores_the_mdc() throws Exception {
    installMdc();
    var api = ExternalApi.defaults().withOwnClient(true);
    var saga =
        saga(
                1,
                steps.compensatable("hold", (_, _) -> log("act", 0), (_, _) -> log("undo", 0)),
                steps.externalPivot(
                    "pay",
                    Codec.nothing(),
                    api,
                    (_, _) -> log("send", new Verdict.No("declined")),
                    (_, _) -> log("find", Optional.empty())))
            .inNamespace("shop");
    MDC.put("quorate.tx.id", "outer");

    opened(TestSagas.open(saga)).run(saga, ID, "lamp");

    assertThat(labels)
        .containsExactly(
            "act order/1 hold 1",
            "find order/1 pay 1",
            "send order/1 pay 1",
            "find order/1 pay 1",
            "undo order/1 hold 1");
    assertThat(MDC.getCopyOfContextMap()).isEqualTo(Map.of("quorate.tx.id", "outer"));
  }

  @Test
  void an_exception_of_failOn_that_a_guarded_step_ignores_is_reported_once() throws Exception {
    Barrier barrier = Barrier.h2();
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    Step.Work<String> charge =
        (call, _) -> {
          var _ =
              barrier.execute(
                  database,
                  call.branch(),
                  _ -> {
                    throw new ArithmeticException("no funds");
                  });
          throw new ArithmeticException("no funds");
        };
    var saga = saga(1, steps.pivot("pay", charge).failOn(ArithmeticException.class).guarded());
    var log = new ByteArrayOutputStream();
    PrintStream before = System.err;
    System.setErr(new PrintStream(log, true, UTF_8));
    opened(() -> System.setErr(before));

    TestSagas sagas = opened(TestSagas.open(saga));
    sagas.run(saga, ID, "lamp");
    sagas.advance(Duration.ofSeconds(10));

    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Pending.class);
    assertThat(log.toString(UTF_8)).containsOnlyOnce("@RefuseOn");
  }
}
