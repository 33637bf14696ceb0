package io.quorate.compatibility.stored.transactions;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.saga.Durability;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The sagas of {@link Orders}, whose payloads have a component of every kind that is stored as
 * JSON.
 */
final class Shop {
  enum Priority {
    LOW,
    HIGH
  }

  sealed interface Payment {
    record Card(String number, Optional<String> holder) implements Payment {}

    record Invoice(LocalDate due, long cents) implements Payment {}

    enum Cash implements Payment {
      NOTES,
      COINS
    }
  }

  record Line(String sku, int pieces, @Nullable String engraving) {}

  record Order(
      String id,
      List<Line> lines,
      Map<String, Long> discounts,
      Set<String> tags,
      Optional<String> note,
      @Nullable Priority priority,
      Payment payment,
      BigDecimal total,
      double weight,
      Instant placed,
      Duration patience,
      UUID reference,
      boolean gift) {
    /** Sorts maps and sets, whose order is unspecified. */
    @Override
    public String toString() {
      return String.join(
          " ",
          id,
          lines.toString(),
          new TreeMap<>(discounts).toString(),
          new TreeSet<>(tags).toString(),
          note.toString(),
          String.valueOf(priority),
          payment.toString(),
          total.toString(),
          String.valueOf(weight),
          placed.toString(),
          patience.toString(),
          reference.toString(),
          String.valueOf(gift));
    }
  }

  record Hold(String shelf, Optional<Instant> until) {}

  private static final Retry LATER =
      Retry.exponential(Duration.ofSeconds(12), Duration.ofSeconds(12)).jitter(0);

  final Step<Order, Hold> hold;
  final Step<Order, String> authorize;
  final Step<Order, Long> capture;
  final Step<Order, byte[]> ship;
  final Step<Order, Void> thank;
  final SagaDefinition<Order> placeOrder;
  final SagaDefinition<Order> deliver;
  final SagaDefinition<String> quote;

  Shop(CallRecorder calls) {
    Steps<Order> steps = Step.on(Order.class);
    hold =
        steps
            .compensatable(
                "hold",
                Hold.class,
                (c, order) -> {
                  calls.called(c.branch(), order);
                  return new Hold("shelf-" + order.lines().size(), Optional.of(order.placed()));
                },
                (c, order, held) -> calls.called(c.branch(), held))
            .lock(order -> "sku:" + order.lines().getFirst().sku(), Duration.ofSeconds(30));
    authorize =
        steps.compensatableCall(
            "authorize",
            Codec.string(),
            (c, order) -> {
              calls.called(c.branch(), order.payment());
              return new Verdict.Ok(("ok " + order.total()).getBytes(StandardCharsets.UTF_8));
            },
            (c, order, authorized) -> {
              calls.called(c.branch(), authorized);
              return new Verdict.Ok(new byte[0]);
            });
    capture =
        steps
            .pivot(
                "capture",
                Long.class,
                (c, order) -> {
                  calls.called(c.branch(), c.result(hold) + " " + c.result(authorize));
                  return order.total().movePointRight(2).longValueExact();
                })
            .retry(LATER);
    ship =
        steps.retriable(
            "ship",
            Codec.bytes(),
            (c, order) -> {
              calls.called(c.branch(), c.result(capture));
              return new byte[] {1, 2, (byte) order.lines().size()};
            });
    placeOrder =
        SagaDefinition.named("place-order", 1, Order.class)
            .allOf(hold, authorize)
            .then(capture)
            .then(ship)
            .build();
    thank =
        steps
            .retriable("thank", (c, order) -> calls.called(c.branch(), order.id()))
            .retry(Retry.never());
    deliver =
        SagaDefinition.named("deliver", 3, Order.class)
            .then(thank)
            .durability(Durability.START_DURABLE)
            .build();
    quote = quote(calls);
  }

  private static SagaDefinition<String> quote(CallRecorder calls) {
    return SagaDefinition.named("quote", 2, Codec.string())
        .then(
            Step.on(String.class)
                .compensatable(
                    "ask",
                    (c, what) -> calls.called(c.branch(), what),
                    (c, what) -> calls.called(c.branch(), what)))
        .deadline(Duration.ofSeconds(3))
        .build();
  }

  SagaDefinition<?>[] all() {
    return new SagaDefinition<?>[] {placeOrder, deliver, quote};
  }
}
