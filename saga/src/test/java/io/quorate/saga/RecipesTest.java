package io.quorate.saga;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.saga.RecipeApplication.Moment;
import io.quorate.saga.Recipes.Page;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The effects of the {@link Recipes} under faults, in virtual time, with and without receipts. */
@ParameterizedClass(name = "guarded by default: {0}")
@ValueSource(booleans = {false, true})
@Timeout(300)
final class RecipesTest {
  private static final int ROWS = 110;
  private static final TxId ORDER = new TxId("7");
  private static final Page FIRST_PAGE = new Page("january", 0);

  private final JdbcConnectionPool database =
      JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");
  private TestSagas test;
  private final RecipeApplication app =
      new RecipeApplication(database, Barrier.h2(), () -> test.coordinator(), () -> test.now());
  private final Instant start;
  private Instant outageEnd;

  RecipesTest(boolean isGuarded) {
    test =
        TestSagas.open(
            app.definitions().stream()
                .map(saga -> isGuarded ? saga.guardedByDefault() : saga)
                .toArray(SagaDefinition<?>[]::new));
    start = test.now();
  }

  @BeforeEach
  void createTables() throws SQLException {
    app.createTables(ROWS);
  }

  @AfterEach
  void close() {
    test.close();
    database.dispose();
  }

  /** Makes a method fail for 60 s from its next call. */
  private void fail(String method, Moment moment) {
    app.faults =
        (called, now) -> {
          if (called.equals(method) && now == moment) {
            outageEnd = outageEnd == null ? test.now().plusSeconds(60) : outageEnd;
            if (test.now().isBefore(outageEnd)) {
              throw new IllegalStateException(method + " is unavailable");
            }
          }
        };
  }

  private static Stream<Arguments> faults(String... methods) {
    return Stream.concat(
        Stream.of(Arguments.of("sagas", Moment.BEFORE)),
        Stream.of(methods)
            .flatMap(
                method -> Stream.of(Moment.values()).map(moment -> Arguments.of(method, moment))));
  }

  private void cancel(TxId id) {
    test.coordinator().cancel(id, "by the customer").join();
  }

  /** Runs the schedule of two instances twice a day. */
  private void renewFor(int days, int version) throws Exception {
    var renewal = app.renewal(version);
    for (int run = 0; run < 2 * days; run++) {
      try {
        app.renewDue(renewal);
        app.renewDue(renewal);
      } catch (IllegalStateException outage) {
        assertThat(outage).hasMessageEndingWith("is unavailable");
      }
      test.advance(ofHours(12));
    }
  }

  private List<Long> daysOfCharges() throws SQLException {
    return app.effects("charge").stream()
        .map(at -> Duration.between(start, Instant.parse(at)).toDays())
        .toList();
  }

  @Test
  void a_subscription_is_charged_once_in_each_of_24_periods() throws Exception {
    renewFor(24 * 30, 1);

    assertThat(daysOfCharges()).isEqualTo(IntStream.range(0, 24).mapToObj(n -> 30L * n).toList());
  }

  static Stream<Arguments> subscriptionFaults() {
    return faults("query", "charge", "update");
  }

  @ParameterizedTest
  @MethodSource("subscriptionFaults")
  void a_subscription_outlasts_an_outage(String method, Moment moment) throws Exception {
    fail(method, moment);
    renewFor(70, 1);

    assertThat(outageEnd).isNotNull();
    assertThat(daysOfCharges()).containsExactly(0L, 30L, 60L);
  }

  @Test
  void a_declined_card_is_tried_again_each_day() throws Exception {
    renewFor(30, 1);
    app.declinesCards = true;
    renewFor(3, 1);
    app.declinesCards = false;
    renewFor(40, 1);

    assertThat(daysOfCharges()).containsExactly(0L, 33L, 63L);
  }

  @ParameterizedTest
  @CsvSource({"10, '0,30,60,90'", "50, '0,60,90'"})
  void no_renewal_starts_while_a_subscription_is_cancelled(int days, String expected)
      throws Exception {
    renewFor(10, 1);
    app.sql("update subscriptions set active = false");
    renewFor(days, 1);
    assertThat(test.coordinator().outcome(new TxId("renewal/1/1"))).isEmpty();
    app.sql("update subscriptions set active = true");
    renewFor(90 - days, 1);

    assertThat(daysOfCharges()).map(String::valueOf).containsExactly(expected.split(",", -1));
  }

  @Test
  void periods_that_were_missed_in_a_downtime_are_not_charged() throws Exception {
    renewFor(10, 1);
    test.advance(ofDays(65));
    renewFor(40, 1);

    assertThat(daysOfCharges()).containsExactly(0L, 75L, 105L);
  }

  @Test
  void a_new_version_takes_over_even_while_the_old_one_is_charging() throws Exception {
    fail("charge", Moment.AFTER);
    app.renewDue(app.renewal(1));
    test.advance(ofSeconds(1));
    renewFor(70, 2);

    assertThat(daysOfCharges()).containsExactly(0L, 30L, 60L);
    assertThat(test.coordinator().operator().show(new TxId("renewal/1/1")))
        .get()
        .asString()
        .contains("renewal v2");
  }

  @ParameterizedTest
  @CsvSource({"charge, BEFORE", "charge, AFTER", "update, BEFORE"})
  void a_renewal_that_has_started_is_charged_despite_a_cancellation(String method, Moment moment)
      throws Exception {
    fail(method, moment);
    app.renewDue(app.renewal(1));
    test.advance(ofSeconds(1));
    cancel(new TxId("renewal/1/0"));
    app.sql("update subscriptions set active = false");
    renewFor(70, 1);

    assertThat(daysOfCharges()).containsExactly(0L);
    assertThat(app.sql("select attempt from subscriptions")).containsExactly("1");
  }

  static Stream<Arguments> orderFaults() {
    return faults("openSession", "remind", "escalate");
  }

  @ParameterizedTest
  @MethodSource("orderFaults")
  void an_order_sends_each_mail_once(String method, Moment moment) throws Exception {
    fail(method, moment);
    test.run(app.order(), ORDER, "7");
    test.advance(ofHours(1));
    test.run(app.order(), ORDER, "7");
    assertThat(app.effects("openSession")).containsExactly("7");

    test.advance(ofDays(6));

    assertThat(outageEnd).isNotNull();
    assertThat(app.effects("remind")).containsExactly("7");
    assertThat(app.effects("escalate")).containsExactly("7");
    assertThat(test.signal(ORDER, app.approval, "yes")).isInstanceOf(Outcome.Done.class);
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 0", "72, 1, 0", "144, 1, 1"})
  void an_approval_takes_effect_immediately_and_ends_the_mails(
      int hour, int reminders, int escalations) throws Exception {
    test.run(app.order(), ORDER, "7");
    test.advance(ofHours(hour));

    assertThat(test.signal(ORDER, app.approval, "yes")).isInstanceOf(Outcome.Done.class);
    test.advance(ofDays(10));
    assertThat(app.effects("remind")).hasSize(reminders);
    assertThat(app.effects("escalate")).hasSize(escalations);
  }

  @Test
  void a_parked_reminder_holds_the_escalation_but_not_the_order() throws Exception {
    app.faults =
        (method, moment) -> {
          if (method.equals("remind")) {
            throw new IllegalStateException("no mail server");
          }
        };
    test.run(app.order(), ORDER, "7");
    test.advance(ofDays(6));

    assertThat(test.outcome(new TxId("7/reminders"))).isInstanceOf(Outcome.Parked.class);
    assertThat(app.effects("escalate")).isEmpty();
    assertThat(test.signal(ORDER, app.approval, "yes")).isInstanceOf(Outcome.Done.class);
  }

  /** The failing method holds the order in its step. Without one, it waits for its approval. */
  @ParameterizedTest
  @CsvSource({"openSession, BEFORE", "openSession, AFTER", "sagas, BEFORE", "none, BEFORE"})
  void an_order_that_is_cancelled_in_any_step_closes_its_session_and_sends_no_mail(
      String method, Moment moment) throws Exception {
    fail(method, moment);
    test.run(app.order(), ORDER, "7");
    cancel(ORDER);
    test.advance(ofDays(10));

    assertThat(test.outcome(ORDER)).isInstanceOf(Outcome.Undone.class);
    assertThat(app.effects("closeSession")).isEqualTo(app.effects("openSession"));
    assertThat(app.effects("remind")).isEmpty();
    assertThat(app.effects("escalate")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"none, 24, 0", "remind, 48, 1", "none, 72, 1", "escalate, 120, 1"})
  void cancelling_the_reminders_stops_them_only_before_the_first_and_spares_the_order(
      String method, int hour, int mails) throws Exception {
    fail(method, Moment.BEFORE);
    test.run(app.order(), ORDER, "7");
    test.advance(ofHours(hour).plusSeconds(1));
    cancel(new TxId("7/reminders"));
    test.advance(ofDays(6));

    assertThat(app.effects("remind")).hasSize(mails);
    assertThat(app.effects("escalate")).hasSize(mails);
    assertThat(test.signal(ORDER, app.approval, "yes")).isInstanceOf(Outcome.Done.class);
  }

  static Stream<Arguments> batchFaults() {
    return faults("idsAfter", "send", "finish");
  }

  @ParameterizedTest
  @MethodSource("batchFaults")
  void a_batch_sends_each_row_once_despite_an_outage_a_repeated_start_and_a_cancellation(
      String method, Moment moment) throws Exception {
    fail(method, moment);
    test.run(app.page(), FIRST_PAGE.id(), FIRST_PAGE);
    test.run(app.page(), FIRST_PAGE.id(), FIRST_PAGE);
    test.advance(ofSeconds(1));
    cancel(test.coordinator().operator().unfinished(1).getFirst().tx());
    test.advance(ofHours(1));

    assertThat(app.effects("send")).hasSize(ROWS).doesNotHaveDuplicates();
    assertThat(app.effects("finish")).containsExactly("january");
  }

  @Test
  void a_refused_row_holds_the_later_pages() throws Exception {
    app.refusedRow = 50;
    test.run(app.page(), FIRST_PAGE.id(), FIRST_PAGE);
    test.advance(ofDays(1));

    assertThat(test.outcome(FIRST_PAGE.id())).isInstanceOf(Outcome.Parked.class);
    assertThat(app.effects("send")).doesNotContain("50", "101");
    assertThat(app.effects("finish")).isEmpty();
  }
}
