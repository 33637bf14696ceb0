package io.quorate.labs;

import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.testkit.crash.CrashPoints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Checks that each order is paid once, and that a retry gets the original response. */
public final class CoreLab {
  /** A request, which may arrive several times. */
  public record Charge(String idempotencyKey, int attempt, String customer, int dollars) {}

  /** Moves the money, each time that it is called. */
  public interface Bank {
    /** Returns the id of a new payment. */
    String debit(String customer, int dollars);
  }

  /** The payment service. */
  public interface Program {
    /** Returns the id of the order's payment. */
    String charge(Charge request, Bank bank);
  }

  private static final int DOLLARS = 30;

  private final Program program;
  private final Trace trace;
  private final Map<String, String> payments = new HashMap<>();
  private final List<Integer> debits = new ArrayList<>();

  private CoreLab(Program program, Trace trace) {
    this.program = program;
    this.trace = trace;
  }

  static String check(Supplier<Program> programs, int seeds) {
    var runs = new Exploration<>(trace -> new CoreLab(programs.get(), trace));
    var saga =
        SagaDefinition.named("pay", 1, String.class)
            .then(
                Step.on(String.class)
                    .pivot("payments", (call, order) -> runs.state().charge(order, call.attempt())))
            .build();
    return runs.run(
        seeds,
        CrashPoints.of(saga.protocol(), saga.input().encode("order-1")),
        saga.input().encode("order-2"));
  }

  private void charge(String order, int attempt) {
    String expected = payments.computeIfAbsent(order, first -> "payment-" + (debits.size() + 1));
    String response;
    try {
      response =
          program.charge(
              new Charge(order, attempt, "ann", DOLLARS),
              (customer, dollars) -> {
                debits.add(dollars);
                return "payment-" + debits.size();
              });
    } catch (RuntimeException e) {
      response = Trace.describe(e);
    }
    int paid = debits.stream().mapToInt(each -> each).sum();
    trace.add(
        "charge(%s, attempt %d) -> %s; ann has paid $%d".formatted(order, attempt, response, paid));
    trace.expect(
        paid == DOLLARS * payments.size(),
        "ann has paid $%d, but has ordered for $%d".formatted(paid, DOLLARS * payments.size()));
    trace.expect(
        expected.equals(response),
        "the response must be " + expected + ", the payment of " + order);
  }
}
