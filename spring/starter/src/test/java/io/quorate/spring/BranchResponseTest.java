package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.remote.TxHeaders;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Tests that the responses of a {@link Bank} always agree with its barrier. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@Tag("integration")
class BranchResponseTest {
  private final Applications applications = new Applications();
  private final ConfigurableApplicationContext context =
      applications.serve(Bank.class, Bank.CIRCULAR);
  private final JdbcClient sql = context.getBean(JdbcClient.class);
  private String id = "";

  @BeforeAll
  void createTable() {
    sql.sql(Bank.TABLE).update();
  }

  @BeforeEach
  void nextId() {
    id = UUID.randomUUID().toString();
  }

  @AfterAll
  void close() {
    applications.close();
  }

  private int charges() {
    return sql.sql("select count(*) from charge where id = ?")
        .param(id)
        .query(Integer.class)
        .single();
  }

  private HttpResponse<String> send(
      String path, Phase phase, String body, boolean isAuthenticated) {
    var headers =
        TxHeaders.render(
            new BranchRef(
                new TxId(id),
                "charge",
                phase,
                1,
                new Epoch("test", 1),
                Instant.parse("2100-01-01T00:00:00Z")));
    if (isAuthenticated) {
      headers.put("Authorization", Applications.ADMIN);
    }
    return Applications.send(Applications.address(context), path, body, headers);
  }

  private HttpResponse<String> attempt(String path, String cents, String fault) {
    return send(path, Phase.TRY, body(cents, fault), false);
  }

  private String body(String cents, String fault) {
    return "{\"id\":\"%s\",\"cents\":%s,\"fault\":\"%s\"}".formatted(id, cents, fault);
  }

  @ParameterizedTest
  @CsvSource({
    "/charges,1,crash,500",
    "/charges,1,swallowed,500",
    "/charges,1,retried,500",
    "/charges,-1,stranger,500",
    "/charges,1,401,401",
    "/charges,1,403,403",
    "/charges,1,429,429",
    "/charges,1,503,503",
    "/charges?gate=envelope,1,'',500",
    "/charges?gate=silent,1,'',500",
    "/charges?gate=throws,1,'',500",
    "/charges?gate=forward,1,'',500",
    "/charges?gate=409,1,'',500",
    "/charges?gate=403,1,'',403",
    "/private/charges,1,'',302",
    "/gone,1,'',500",
    "/guarded?count=1,1,'',500",
    "/guarded?count=1,-1,'',500",
    "/counter,1,crash,500",
    "/counter,1,lossy,500",
    "/counter,[,'',500",
    "/counter?gate=envelope,1,'',500"
  })
  void a_failure_is_neither_a_success_nor_a_refusal(
      String path, String cents, String fault, int status) {
    HttpResponse<String> response = attempt(path, cents, fault);

    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    assertThat(response.headers().firstValue("Location")).isEmpty();
    assertThat(charges()).isZero();
    assertThat(attempt("/charges", "1", "").statusCode()).isEqualTo(200);
    assertThat(charges()).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "/charges,1,domain,NoFunds",
    "/charges,1,annotated,HTTP 409",
    "/charges,1,status,closed",
    "/charges,1,409,mapped",
    "/charges,-1,'',invalid request: cents",
    "/charges,[,'',invalid request",
    "/guarded?count=0,1,'',invalid request",
    "/guarded?count=x,1,'',count has the wrong type",
    "/guarded,1,'',count is missing",
    "/counter,1,domain,NoFunds",
    "/counter,-1,'',invalid request"
  })
  void every_refusal_is_stored_and_its_cancel_succeeds(
      String path, String cents, String fault, String reason) {
    HttpResponse<String> first = send(path, Phase.TRY, body(cents, fault), true);
    HttpResponse<String> duplicate = attempt("/charges", "1", "");

    assertThat(List.of(first, duplicate))
        .allSatisfy(response -> {
          assertThat(response.statusCode()).as(response.body()).isEqualTo(409);
          assertThat(response.headers().firstValue(TxHeaders.REFUSED)).isPresent();
        });
    assertThat(duplicate.body()).isEqualTo(first.body()).contains(reason);
    assertThat(send("/refunds", Phase.CANCEL, body(cents, fault), false).statusCode())
        .isEqualTo(200);
    assertThat(charges()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"/charges,lossy,1", "/charges,lossy,-1", "/counter,'',1"})
  void a_duplicate_gets_the_same_bytes_even_if_its_body_is_no_longer_valid(
      String path, String fault, String cents) {
    String first = attempt(path, "1", fault).body();

    assertThat(attempt(path, cents, fault).body()).isEqualTo(first).contains("4711", "+08:00");
    assertThat(charges()).isOne();
  }

  @Test
  void an_invalid_cancel_with_work_to_do_fails_and_can_be_repeated() {
    attempt("/charges", "1", "");

    assertThat(send("/refunds", Phase.CANCEL, body("-1", ""), false).statusCode()).isEqualTo(500);
    assertThat(charges()).isOne();
    assertThat(send("/refunds", Phase.CANCEL, body("1", ""), false).statusCode()).isEqualTo(200);
    assertThat(charges()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"/exists,500", "/echo?gate=envelope,401", "/later,later"})
  void a_route_without_a_barrier_keeps_its_own_responses(String path, String body) {
    HttpResponse<String> response = attempt(path, "1", "");

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).contains(body);
  }

  @Test
  void a_computed_property_does_not_fail_a_duplicate() {
    attempt("/stamps", "1", "");

    assertThat(attempt("/stamps", "1", "").statusCode()).isEqualTo(200);
  }

  @Test
  void no_aspect_hides_a_failure_from_a_local_step() {
    Bank.Ledger ledger = context.getBean(Bank.Ledger.class);
    SagaTester tester = new SagaTester(List::of, Instant.parse("2100-01-01T00:00:00Z"));

    assertThatThrownBy(() ->
            tester.callAsStep(
                id, "charge", Phase.TRY, () -> ledger.book(new Bank.Charge(id, 1, "swallowed"))))
        .hasMessage("swallowed");
    assertThatThrownBy(() -> tester.callAsStep(id, "charge", Phase.TRY, ledger::decline))
        .hasMessageContaining("rolled back");
    assertThat(charges()).isZero();
  }

  @Test
  void a_retried_controller_method_stores_its_response_like_a_first_attempt() {
    String first = attempt("/charges", "1", "deadlock").body();

    assertThat(first).contains("4711");
    assertThat(attempt("/charges", "1", "deadlock").body()).isEqualTo(first);
    assertThat(charges()).isOne();
  }

  @Test
  void an_aspect_outside_the_barrier_can_retry() {
    assertThat(attempt("/counter", "1", "retried").body()).contains("4711");
    assertThat(charges()).as("the failed attempt").isZero();
  }
}
