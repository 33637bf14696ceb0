package io.quorate.spring;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.StepOutcome;
import java.time.Duration;
import org.springframework.jdbc.core.JdbcTemplate;

/** The recipe "Try another card" of {@code docs/recipes.md}. */
final class Checkout {
  /** One of a customer's attempts to pay for an order. */
  public record Card(String order, int attempt, String token) {}

  /** The rows of the orders. */
  static class Orders {
    private final JdbcTemplate jdbc;

    Orders(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
    }

    // #region recipe-card-rows
    @Branch(Phase.TRY)
    void open(StepContext call, String order) {
      jdbc.update("insert into orders values (?, 'held')", order);
    }

    @Branch(Phase.TRY)
    void claim(StepContext call, Card card) {
      if (move(card.order(), "held", "paying") == 0) {
        throw new Refusal("expired, or being paid");
      }
    }

    @Branch(Phase.CANCEL)
    void unclaim(StepContext call, Card card) {
      move(card.order(), "paying", "held");
    }

    @Branch(Phase.TRY)
    void sell(StepContext call, Card card) {
      move(card.order(), "paying", "sold");
    }

    Verdict close(StepContext call, String order) {
      move(order, "held", "free");
      String state = state(order);
      return state.equals("free") || state.equals("sold")
          ? new Verdict.Ok(Codec.string().encode(state))
          : new Verdict.Ongoing(Duration.ofSeconds(10));
    }

    // #endregion

    String state(String order) {
      return jdbc.queryForObject("select state from orders where id = ?", String.class, order);
    }

    private int move(String order, String from, String to) {
      return jdbc.update("update orders set state = ? where id = ? and state = ?", to, order, from);
    }
  }

  /** The service that has the seats. */
  interface Venue {
    void reserve(StepContext call, String order);

    void cancel(StepContext call, String order);

    void free(StepContext call, String order);
  }

  final Step<String, Void> open;
  final Step<String, Boolean> leave;
  final SagaDefinition<String> hold;
  final SagaDefinition<Card> payment;
  private final Step<Card, Void> pay;

  Checkout(Orders orders, Venue venue, Step<Card, Void> pay) {
    this.pay = pay;
    // #region recipe-card-sagas
    var steps = Step.on(String.class);
    open = steps.retriable("open", orders::open);
    leave = steps.await("leave", Boolean.class, Duration.ofMinutes(10)).orElse(true);
    var close = steps.retriableCall("close", Codec.string(), orders::close).unchecked();
    var free = steps.retriable("free", venue::free);
    hold =
        SagaDefinition.named("hold", 1, String.class)
            .then(steps.compensatable("reserve", venue::reserve, venue::cancel))
            .then(open)
            .then(leave)
            .then(close)
            .then(free.when((call, _) -> call.result(close).equals("free")))
            .build();

    var cards = Step.on(Card.class);
    payment =
        SagaDefinition.named("payment", 1, Card.class)
            .then(cards.compensatable("claim", orders::claim, orders::unclaim))
            .then(pay)
            .then(cards.retriable("sell", orders::sell))
            .build();
    // #endregion
  }

  String hold(Sagas sagas, String order) {
    sagas.start(hold, order, order);
    return switch (sagas.result(order, open, Duration.ofSeconds(5))) {
      case StepOutcome.Succeeded<?> _ -> "held";
      case StepOutcome.Undone<?> _ -> "taken";
      default -> "pending";
    };
  }

  String pay(Sagas sagas, Card card) {
    String id = card.order() + "/" + card.attempt();
    sagas.start(payment, id, card);
    return switch (sagas.result(id, pay, Duration.ofSeconds(5))) {
      case StepOutcome.Succeeded<?> _ -> "paid";
      case StepOutcome.Undone<?> _ -> "declined";
      default -> "pending";
    };
  }
}
