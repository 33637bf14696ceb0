package io.quorate.spring;

import static io.quorate.core.tx.machine.Resolution.Action.RETRY;
import static io.quorate.core.tx.machine.Resolution.Action.TAKE_AS_UNDONE;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.TestSagas;
import io.quorate.spring.Checkout.Card;
import io.quorate.spring.Checkout.Orders;
import io.quorate.testkit.crash.CrashPoints;
import io.quorate.testkit.crash.Fault;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;

/** The recipe sells an order's seats exactly if one of its cards has paid. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class CheckoutTest {
  /** How the provider treats a card. After a loss, it is down until the test repairs it. */
  enum Delay {
    NONE,
    TWENTY_SECONDS,
    QUARTER_HOUR,
    REQUEST_LOST,
    RESPONSE_LOST
  }

  static class Seats implements Checkout.Venue {
    private final JdbcTemplate jdbc;

    Seats(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
      jdbc.execute("create table seats (id varchar(40))");
      jdbc.execute("create table orders (id varchar(40) primary key, state varchar(10))");
    }

    @Override
    @Branch(Phase.TRY)
    public void reserve(StepContext call, String order) {
      if (order.equals("sold-out")) {
        throw new Refusal("taken");
      }
      jdbc.update("insert into seats values (?)", order);
    }

    @Override
    @Branch(Phase.CANCEL)
    public void cancel(StepContext call, String order) {
      jdbc.update("delete from seats where id = ?", order);
    }

    @Override
    @Branch(Phase.TRY)
    public void free(StepContext call, String order) {
      jdbc.update("delete from seats where id = ?", order);
    }
  }

  /** A card's token is "good" or "bad", and a {@link Delay}. */
  static class Provider {
    final Map<Card, Instant> payments = new ConcurrentHashMap<>();
    private final ObjectProvider<TestSagas> clock;
    volatile boolean isDown;

    Provider(ObjectProvider<TestSagas> clock) {
      this.clock = clock;
    }

    private static Delay delay(Card card) {
      return Delay.valueOf(card.token().split(" ")[1]);
    }

    Verdict send(StepContext call, Card card) {
      if (delay(card) != Delay.REQUEST_LOST) {
        payments.putIfAbsent(card, clock.getObject().now());
      }
      return find(card, true).orElseThrow();
    }

    Optional<Verdict> find(Card card, boolean wasSent) {
      if (wasSent && isDown && delay(card).name().endsWith("LOST")) {
        throw new IllegalStateException("503");
      }
      Duration decidesAfter =
          switch (delay(card)) {
            case TWENTY_SECONDS -> ofSeconds(20);
            case QUARTER_HOUR -> ofMinutes(15);
            default -> Duration.ZERO;
          };
      return Optional.ofNullable(payments.get(card))
          .map(sent ->
              clock.getObject().now().isBefore(sent.plus(decidesAfter))
                  ? new Verdict.Ongoing(ofSeconds(15))
                  : verdict(card));
    }

    static Verdict verdict(Card card) {
      return card.token().startsWith("bad")
          ? new Verdict.No("declined")
          : new Verdict.Ok(new byte[0]);
    }

    long paid(String order) {
      return payments.keySet().stream()
          .filter(card -> card.order().equals(order) && card.token().startsWith("good"))
          .count();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @AutoConfigureSagas
  @Import({Orders.class, Seats.class, Provider.class})
  static class Shop {
    @Bean
    Checkout checkout(Orders orders, Checkout.Venue venue, Provider provider) {
      var api = ExternalApi.defaults().withKeyLifetime(Duration.ofHours(23)).withOwnClient(true);
      return new Checkout(
          orders,
          venue,
          Step.on(Card.class)
              .externalPivot(
                  "pay",
                  Codec.nothing(),
                  api,
                  provider::send,
                  (call, card) -> provider.find(card, call.isRepeat())));
    }

    @Bean
    SagaDefinition<String> hold(Checkout checkout) {
      return checkout.hold;
    }

    @Bean
    SagaDefinition<Card> payment(Checkout checkout) {
      return checkout.payment;
    }
  }

  private final Applications applications =
      new Applications("jdbc:h2:mem:checkout;DB_CLOSE_DELAY=-1");
  private final ApplicationContext shop =
      applications.start(Shop.class, "quorate.receipts=required");
  private final Checkout checkout = shop.getBean(Checkout.class);
  private final Sagas sagas = shop.getBean(Sagas.class);
  private final TestSagas clock = shop.getBean(TestSagas.class);
  private final Provider provider = shop.getBean(Provider.class);
  private final JdbcTemplate jdbc = shop.getBean(JdbcTemplate.class);
  private final Orders orders = new Orders(jdbc);
  private int runs;

  @AfterAll
  void stop() {
    applications.close();
  }

  @Test
  void a_customer_is_told_each_answer_and_pays_with_a_second_card() {
    assertThat(checkout.hold(sagas, "sold-out")).isEqualTo("taken");
    assertThat(checkout.hold(sagas, "row-7")).isEqualTo("held");

    assertThat(checkout.pay(sagas, new Card("row-7", 1, "bad NONE"))).isEqualTo("declined");
    assertThat(checkout.pay(sagas, new Card("row-7", 2, "good NONE"))).isEqualTo("paid");
    assertThat(checkout.pay(sagas, new Card("row-7", 2, "good NONE"))).isEqualTo("paid");
    assertThat(checkout.pay(sagas, new Card("row-7", 3, "good NONE"))).isEqualTo("declined");

    clock.advance(ofMinutes(11));
    assertThat(checkout.hold(sagas, "row-7")).isEqualTo("held");
    assertBooksAgree("row-7");
  }

  static Stream<Arguments> firstCards() {
    List<Arguments> all = new ArrayList<>();
    for (String card : List.of("good", "bad")) {
      for (Delay delay : Delay.values()) {
        all.add(Arguments.of(card + " " + delay, 0));
        all.add(Arguments.of(card + " " + delay, 590));
      }
    }
    return all.stream();
  }

  /** The hold ends after 600 s. A lost request or response parks the first payment. */
  @ParameterizedTest
  @MethodSource("firstCards")
  void the_books_agree_whenever_the_cards_arrive_and_the_customer_leaves(String token, int second) {
    for (String other : List.of("good TWENTY_SECONDS", "bad TWENTY_SECONDS")) {
      for (int otherSecond : List.of(595, 700)) {
        for (boolean leaves : List.of(false, true)) {
          var first = new Card("order-" + runs++, 1, token);
          provider.isDown = true;
          checkout.hold(sagas, first.order());
          clock.advance(ofSeconds(second));
          checkout.pay(sagas, first);
          if (leaves) {
            assertThat(sagas.cancel(first.order(), "left")).isEqualTo(Outcome.Direction.FORWARD);
            sagas.signal(first.order(), checkout.leave, true);
          }
          clock.advance(ofSeconds(otherSecond - second));
          checkout.pay(sagas, new Card(first.order(), 2, other));
          clock.advance(ofMinutes(65));

          repairIfParked(first);

          assertBooksAgree(first.order());
        }
      }
    }
  }

  private void repairIfParked(Card card) {
    provider.isDown = false;
    var id = new TxId(card.order() + "/1");
    assertThat(clock.outcome(id) instanceof Outcome.Parked)
        .isEqualTo(card.token().endsWith("LOST"));
    if (card.token().endsWith("LOST")) {
      var action = provider.payments.containsKey(card) ? RETRY : TAKE_AS_UNDONE;
      clock.coordinator().operator().resolve(id, new Resolution("pay", action, "ann", "statement"));
      clock.advance(ofMinutes(1));
    }
  }

  private void assertBooksAgree(String order) {
    long paid = provider.paid(order);
    assertThat(paid).as(order).isLessThan(2);
    assertThat(orders.state(order)).as(order).isEqualTo(paid == 1 ? "sold" : "free");
    assertThat(jdbc.queryForList("select 1 from seats where id = ?", order)).hasSize((int) paid);
    assertThat(sagas.outcome(order)).containsInstanceOf(Outcome.Done.class);
  }

  /** The test kit's barrier stands where {@code @Branch} puts the real one. */
  @ParameterizedTest
  @ValueSource(strings = {"good", "bad"})
  void two_racing_cards_pay_at_most_once_at_every_crash_point(String token) {
    List<Card> paid = new ArrayList<>();
    Step.Call<Card> charge =
        (_, card) -> {
          if (card.token().equals("good")) {
            paid.add(card);
          }
          return Provider.verdict(card);
        };
    var pay = Step.on(Card.class).pivotCall("pay", Codec.nothing(), charge);
    var saga = new Checkout(orders, shop.getBean(Checkout.Venue.class), pay).payment;

    var report =
        CrashPoints.of(saga.protocol(), saga.input().encode(new Card("race", 1, token)))
            .and(saga.input().encode(new Card("race", 2, "good")))
            .only(List.of(Fault.CRASH, Fault.REPLY_LOST, Fault.CALL_LATE, Fault.DUPLICATE))
            .faultsMax(1)
            .performing(
                () -> {
                  paid.clear();
                  jdbc.update("merge into orders values ('race', 'held')");
                },
                () -> {
                  assertThat(paid).hasSizeLessThan(2);
                  assertThat(orders.state("race")).isEqualTo(paid.isEmpty() ? "held" : "sold");
                })
            .exhaust();

    assertThat(report.runs()).isGreaterThan(20);
  }
}
