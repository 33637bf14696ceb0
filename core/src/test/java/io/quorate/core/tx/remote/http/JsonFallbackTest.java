package io.quorate.core.tx.remote.http;

import static io.quorate.core.tx.remote.http.HttpParticipantTest.withLongTimeouts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.internal.tx.call.Exchange;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.Refs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The repetition of a request whose default content type the participant rejects. */
@Timeout(300)
class JsonFallbackTest {
  private static final byte[] BODY = "{}".getBytes(UTF_8);
  private static final String UNSUPPORTED = "415 Unsupported Media Type";
  private static final String BINARY = "application/octet-stream";
  private static final BranchRef TRY = Refs.ref(Phase.TRY);

  static List<Check> checks() {
    return List.of(
        new Check.Unchecked(),
        new Check.Guarded(false),
        new Check.External(ExternalApi.defaults()),
        new Check.External(ExternalApi.defaults().withNothingToUndo(415)),
        new Check.External(
            ExternalApi.defaults().withKeyLifetime(Duration.ofDays(1)).withSettling(true)));
  }

  @ParameterizedTest
  @MethodSource("checks")
  void an_attempt_records_only_the_response_to_the_json_request(Check check) throws Exception {
    try (var server = responding(UNSUPPORTED, "200 OK\r\nTx-Receipt: applied " + TRY.key());
        var participant = withLongTimeouts(server.uri()).build();
        var attempt = Attempt.ofStep(TRY, check)) {
      assertThat(participant.call(TRY, BODY)).isInstanceOf(Verdict.Ok.class);

      assertThat(server.requests().get(1))
          .isEqualTo(server.requests().get(0).replace(BINARY, "application/json"));
      assertThat(attempt.exchanges()).extracting(Exchange::status).containsExactly(200);
      assertThat(attempt.receipt()).contains(Receipt.APPLIED);
    }
  }

  @Test
  void every_call_begins_with_the_default_type_and_is_repeated_at_most_once() throws Exception {
    try (var server = responding(UNSUPPORTED, "200 OK", UNSUPPORTED, UNSUPPORTED);
        var participant = withLongTimeouts(server.uri()).build()) {
      assertThat(participant.call(TRY, BODY)).isInstanceOf(Verdict.Ok.class);
      assertThat(participant.call(TRY, BODY)).isInstanceOf(Verdict.Unknown.class);

      assertThat(server.requests())
          .map(request -> request.contains(BINARY))
          .containsExactly(true, false, true, false);
    }
  }

  @Test
  void a_lost_response_to_the_json_request_is_not_recorded_as_a_rejection() throws Exception {
    try (var server = responding(UNSUPPORTED, "garbled");
        var participant = withLongTimeouts(server.uri()).build();
        var attempt = Attempt.ofStep(TRY, new Check.Guarded(false))) {
      participant.call(TRY, BODY);

      assertThat(attempt.exchanges())
          .extracting(Exchange::status)
          .containsExactly(Exchange.NO_RESPONSE);
    }
  }

  @Test
  void a_call_counts_as_sent_even_if_its_json_request_is_not() throws Exception {
    var tokens = List.of("only one").iterator();
    assertRejectedOnce(
        TRY, new Check.Unchecked(), UNSUPPORTED, http -> http.header("Token", tokens::next));
  }

  @Test
  void a_configured_type_is_never_replaced() throws Exception {
    assertRejectedOnce(TRY, new Check.Unchecked(), UNSUPPORTED, http -> http.contentType(BINARY));
  }

  @Test
  void a_415_that_is_declared_or_has_a_receipt_is_not_repeated() throws Exception {
    var refuses = new Check.External(ExternalApi.defaults().withRefusals(415));
    var findsNothing = new Check.External(ExternalApi.defaults().withNothingToUndo(415));
    String withReceipt = UNSUPPORTED + "\r\nTx-Receipt: refused " + TRY.key();

    assertRejectedOnce(TRY, new Check.Unchecked(), UNSUPPORTED, http -> http.refusedBy(415));
    assertRejectedOnce(TRY, refuses, UNSUPPORTED, http -> http);
    assertRejectedOnce(Refs.ref(Phase.CANCEL), findsNothing, UNSUPPORTED, http -> http);
    assertRejectedOnce(TRY, new Check.Guarded(false), withReceipt, http -> http);
  }

  private static void assertRejectedOnce(
      BranchRef ref, Check check, String head, UnaryOperator<HttpParticipantBuilder> options)
      throws IOException {
    try (var server = responding(head, "200 OK");
        var participant = options.apply(withLongTimeouts(server.uri())).build();
        var attempt = Attempt.ofStep(ref, check)) {
      participant.call(ref, BODY);

      assertThat(server.requests()).hasSize(1);
      assertThat(attempt.exchanges()).extracting(Exchange::status).containsExactly(415);
    }
  }

  private static RawServer responding(String... heads) throws IOException {
    var remaining = new ConcurrentLinkedQueue<>(List.of(heads));
    String end = "\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
    return new RawServer(
        (socket, out) -> out.write(("HTTP/1.1 " + remaining.remove() + end).getBytes(UTF_8)));
  }
}
