package io.quorate.spring;

import static io.quorate.testsupport.ClientModel.BROKEN_BODY;
import static io.quorate.testsupport.ClientModel.NO_CONNECTION;
import static io.quorate.testsupport.ClientModel.NO_RESPONSE;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.CallRules;
import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.internal.tx.call.Ending;
import io.quorate.core.internal.tx.call.Exchange;
import io.quorate.core.internal.tx.call.Situation;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.remote.grpc.TxGrpc;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import io.quorate.spring.internal.client.ClientKind;
import io.quorate.testsupport.ByteService;
import io.quorate.testsupport.ClientModel;
import io.quorate.testsupport.ClientModel.Meaning;
import io.quorate.testsupport.ClientModel.Report;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.annotation.Configuration;

/** Over real sockets, each client reports what its {@link ClientModel} assumes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
@Timeout(300)
final class ClientContractTest {
  private static final Duration SHORT = Duration.ofMillis(500);
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final ExternalApi API =
      ExternalApi.defaults().withRefusals(402).withKeyLifetime(Duration.ofHours(23));
  private static final Check GUARDED = new Check.Guarded(false);
  private static final Check EXTERNAL = new Check.External(API);
  private static final Verdict OK = new Verdict.Ok(new byte[0]);

  enum Client {
    HTTP_PARTICIPANT,
    GRPC,
    REST_CLIENT,
    REST_TEMPLATE,
    WEB_CLIENT,
    FEIGN;

    ClientModel model() {
      return compareTo(GRPC) <= 0 ? ClientModel.valueOf(name()) : ClientModel.SPRING;
    }
  }

  /** What an attempt has recorded, and how its code ended. */
  private record Recorded(List<Exchange> exchanges, Ending ending) {}

  @Configuration(proxyBeanMethods = false)
  static class NoBeans {}

  private final Applications applications = new Applications();
  private final ScriptedServer server = new ScriptedServer();

  /** Its policy applies to the host {@code localhost}, and not to an address. */
  private final Clients patient =
      new Clients(
          applications.start(
              NoBeans.class,
              "quorate.policies.localhost.attempts=2",
              "quorate.policies.localhost.timeout=1m",
              "quorate.policies.localhost.window-min=100"));

  private final Clients impatient =
      new Clients(
          applications.start(NoBeans.class, "spring.http.clients.read-timeout=" + SHORT),
          new feign.Request.Options(LONG, SHORT, false));

  ClientContractTest() throws IOException {}

  @AfterAll
  void close() throws IOException {
    server.close();
    applications.close();
  }

  Stream<Arguments> cells() {
    List<Integer> failures =
        List.of(NO_RESPONSE, BROKEN_BODY, NO_CONNECTION, ScriptedServer.HANG, 429, 500, 504);
    Stream.Builder<Arguments> cells = Stream.builder();
    for (Client client : Client.values()) {
      Stream.concat(Stream.of(200, 409, 425), failures.stream())
          .forEach(end -> cells.add(Arguments.of(client, GUARDED, end)));
      if (client == Client.GRPC || client == Client.HTTP_PARTICIPANT) {
        Stream.concat(Stream.of(200, 409, 425), failures.stream())
            .forEach(end -> cells.add(Arguments.of(client, new Check.Default(), end)));
      }
      if (client != Client.GRPC) {
        Stream.concat(Stream.of(200, 202, 402, 404, 422), failures.stream())
            .forEach(end -> cells.add(Arguments.of(client, EXTERNAL, end)));
      }
    }
    return cells.build();
  }

  @ParameterizedTest
  @MethodSource("cells")
  void a_request_is_reported_as_in_the_model(Client client, Check check, int end)
      throws IOException {
    server.expect(end);

    Recorded recorded = record(check, ref -> send(client, ref, "127.0.0.1", end));

    Report expected = client.model().report(end == ScriptedServer.HANG ? NO_RESPONSE : end);
    assertThat(recorded.exchanges()).hasSize(1);
    assertThat(reportOf(recorded)).isEqualTo(expected);
    assertThat(recorded.exchanges().getFirst().request().kind())
        .isEqualTo(
            client.model() == ClientModel.SPRING
                ? Exchange.Kind.REMOTE
                : Exchange.Kind.PARTICIPANT);
    assertThat(server.received()).as("no unseen resend").isLessThanOrEqualTo(1);
    boolean isHiddenFailure = expected.isThrown() && expected.meaning() == Meaning.SUCCESS;
    assertThat(passedOn(recorded))
        .as("the verdict of code that lets the result leave the step")
        .isEqualTo(isHiddenFailure ? Meaning.FAILURE : expected.meaning());
  }

  @ParameterizedTest
  @EnumSource
  void a_loop_records_each_request_as_a_repetition(Client client) throws IOException {
    server.expect(504, 429);

    Recorded recorded =
        record(
            GUARDED,
            ref -> {
              try {
                send(client, ref, "127.0.0.1", 504);
              } catch (RuntimeException retried) {
                // As under @Retryable.
              }
              return send(client, ref, "127.0.0.1", 429);
            });

    assertThat(recorded.exchanges())
        .extracting(Exchange::status)
        .containsExactly(client.model().report(504).status(), client.model().report(429).status());
    assertThat(recorded.exchanges().getFirst().request())
        .isEqualTo(recorded.exchanges().getLast().request());
  }

  @ParameterizedTest
  @CsvSource({
    "504,402", "0,402", "504,200", "504,429", "504,-1", "429,402", "429,200", "429,429", "429,-1"
  })
  void the_policy_marks_a_resend_unless_the_first_request_was_turned_away(int first, int second)
      throws IOException {
    server.expect(first, second);

    Recorded recorded = record(EXTERNAL, ref -> send(Client.REST_CLIENT, ref, "localhost", first));

    Report last = ClientModel.SPRING.report(ClientModel.endOfResend(first, second));
    assertThat(server.received()).isEqualTo(second == NO_CONNECTION ? 1 : 2);
    assertThat(reportOf(recorded)).isEqualTo(last);
    assertThat(recorded.exchanges())
        .extracting(Exchange::status)
        .isEqualTo(
            ClientModel.isResentAfter(first)
                ? List.of(NO_RESPONSE, last.status())
                : List.of(last.status()));
  }

  @ParameterizedTest
  @CsvSource({"429, Undone", "504, Pending"})
  void a_decline_of_the_policys_retry_counts_only_after_a_429(int first, String outcome)
      throws IOException {
    server.expect(first, 402);
    var pay =
        Step.on(String.class)
            .externalPivot(
                "pay",
                Codec.nothing(),
                API,
                (call, _) -> send(Client.REST_CLIENT, call.branch(), "localhost", first),
                (_, _) -> Optional.empty());
    var saga = SagaDefinition.named("payout", 1, String.class).then(pay).build();

    try (var sagas = TestSagas.open(saga)) {
      Outcome<?> actual = sagas.run(saga, new TxId("payout-1"), "ann");
      assertThat(actual.getClass().getSimpleName()).isEqualTo(outcome);
    }
    assertThat(server.received()).isEqualTo(2);
  }

  private Verdict send(Client client, BranchRef ref, String host, int end) {
    boolean hangs = end == ScriptedServer.HANG;
    Duration timeout = hangs ? SHORT : LONG;
    if (client == Client.GRPC) {
      try {
        ByteService.Stub stub = server.stub();
        stub.withInterceptors(TxGrpc.attach(ref))
            .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .send(new byte[1]);
        return OK;
      } catch (StatusRuntimeException failed) {
        return TxGrpc.verdictOf(failed);
      }
    }
    URI url = URI.create("http://" + host + ":" + server.httpPort() + "/transfers");
    if (client == Client.HTTP_PARTICIPANT) {
      try (var participant = HttpParticipant.builder(url).build()) {
        return participant.call(ref, new byte[1], timeout);
      }
    }
    (hangs ? impatient : patient).post(ClientKind.valueOf(client.name()), url, "lamp");
    return OK;
  }

  private interface Code {
    Verdict run(BranchRef ref);
  }

  private static Recorded record(Check check, Code code) {
    var ref = new BranchRef(new TxId("order-1"), "pay", Phase.TRY, 1, Epoch.NONE, Instant.EPOCH);
    try (Attempt attempt = Attempt.ofStep(ref, check)) {
      Callable<Verdict> call = () -> code.run(ref);
      Ending ending;
      try {
        ending = new Ending.Returned(attempt.call(call));
      } catch (Exception thrown) {
        ending = new Ending.Threw(thrown, /* isRefusal= */ thrown instanceof Refusal);
      }
      return new Recorded(attempt.exchanges(), ending);
    }
  }

  private static Report reportOf(Recorded recorded) {
    Exchange last = recorded.exchanges().getLast();
    return new Report(
        last.status(), meaningOf(last.verdict()), recorded.ending() instanceof Ending.Threw);
  }

  private static Meaning passedOn(Recorded recorded) {
    var unchecked =
        new Situation(
            new Check.Unchecked(),
            Phase.TRY,
            false,
            false,
            false,
            false,
            false,
            false,
            false,
            false);
    return meaningOf(CallRules.decide(unchecked, recorded.ending(), recorded.exchanges()));
  }

  private static Meaning meaningOf(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Ok _ -> Meaning.SUCCESS;
      case Verdict.No _ -> Meaning.REFUSAL;
      case Verdict.Ongoing _ -> Meaning.POLL;
      case Verdict.Unknown it when it.isInProgress() -> Meaning.IN_PROGRESS;
      case Verdict.Unknown it when !it.isNotSent() -> Meaning.FAILURE;
      default -> throw new AssertionError("no model has the verdict " + verdict);
    };
  }
}
