package io.quorate.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.CallHeaders;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.resilience.Policy;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.TestSagas;
import io.quorate.spring.internal.SetupException;
import io.quorate.spring.internal.client.ClientKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * The mistakes that could give a step without a check a wrong outcome, with every client. An
 * application that has them does not start by default. With {@code quorate.receipts=optional},
 * those that leave evidence end correctly or park, and with {@code required} all do.
 */
@Tag("integration")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DefaultCheckTest {
  /** The outcome of an order, and the number of its charges afterwards. */
  private static final String DONE = "Done 1";

  private static final String UNDONE = "Undone 0";
  private static final String PARKED = "Parked 0";
  private static final String PARKED_CHARGED = "Parked 1";

  /** Nothing distinguishes the mistake from a correct program without a barrier. */
  private static final String NO_EVIDENCE = "";

  enum Program {
    CORRECT(DONE, DONE),
    CORRECT_ON_A_BREAKER(DONE, DONE),
    CORRECT_WITHOUT_A_BARRIER(DONE, PARKED_CHARGED),
    CORRECT_WITH_A_FAILED_SIDE_CALL(DONE, DONE),
    CATCHES_A_REFUSAL(UNDONE, UNDONE),
    CATCHES_A_ROLLBACK(UNDONE, UNDONE),
    CATCHES_THE_FAILURE_OF_A_SECOND_CHANGE(PARKED_CHARGED, PARKED_CHARGED),
    CATCHES_402(PARKED, PARKED),
    CATCHES_500(PARKED, UNDONE),
    CATCHES_A_FAILED_CONNECTION(PARKED, UNDONE),
    FALLBACK_HIDES_A_REFUSAL(UNDONE, UNDONE),
    FALLBACK_HIDES_500(PARKED, UNDONE),
    FALLBACK_HIDES_A_FAILED_CONNECTION(PARKED, UNDONE),
    NEVER_SENDS(NO_EVIDENCE, PARKED),
    PROXY_SENDS_A_PAGE(NO_EVIDENCE, PARKED),
    CONTROLLER_SKIPS_ITS_SERVICE(NO_EVIDENCE, PARKED),
    REDIRECTED_TO_A_LOGIN(UNDONE, PARKED),
    REDIRECTED_ON_A_BREAKER(PARKED, PARKED),
    COMPENSATES_AT_ANOTHER_BARRIER(PARKED_CHARGED, PARKED_CHARGED),
    COMPENSATION_CATCHES_500(PARKED_CHARGED, PARKED_CHARGED),
    UNSEEN_REPEAT_GETS_409(NO_EVIDENCE, UNDONE),
    REFUSES_AFTER_ITS_CHARGE(PARKED_CHARGED, PARKED_CHARGED),
    POLICY_REJECTS_AFTER_AN_EFFECT(UNDONE, UNDONE),
    REPEATS_AT_AN_API_THAT_IGNORES_KEYS(NO_EVIDENCE, PARKED_CHARGED);

    final String ifOptional;
    final String ifRequired;

    Program(String ifOptional, String ifRequired) {
      this.ifOptional = ifOptional;
      this.ifRequired = ifRequired;
    }
  }

  record Order(Program program, ClientKind client, String bank) {
    @Override
    public String toString() {
      return program + " with " + client;
    }
  }

  static class Ledger {
    private final JdbcClient sql;

    Ledger(JdbcClient sql) {
      this.sql = sql;
    }

    @Branch(Phase.TRY)
    void charge(String id, String fault) {
      sql.sql("insert into charge values (?)").param(id).update();
      switch (fault) {
        case "declined" -> throw new Refusal("declined");
        case "broken" -> throw new IllegalStateException("broken");
        default -> {}
      }
    }

    @Branch(Phase.CANCEL)
    void refund(String id) {
      sql.sql("delete from charge where id = ?").param(id).update();
    }
  }

  @RestController
  @Import({Ledger.class, PlainRoutes.class})
  static class BarrierRoutes {
    private final Ledger ledger;

    BarrierRoutes(Ledger ledger) {
      this.ledger = ledger;
    }

    @PostMapping("/charge/{fault}/{id}")
    void charge(@PathVariable String fault, @PathVariable String id) {
      if (!fault.equals("skipped")) {
        ledger.charge(id, fault);
      }
    }

    @PostMapping("/refund/{id}")
    void refund(@PathVariable String id) {
      ledger.refund(id);
    }
  }

  /** Stands for a proxy, or for a service without a barrier. */
  @RestController
  static class PlainRoutes {
    private final JdbcClient sql;

    PlainRoutes(JdbcClient sql) {
      this.sql = sql;
    }

    @PostMapping("/plain/{id}")
    void charge(@PathVariable String id) {
      sql.sql("insert into charge values (?)").param(id).update();
    }

    @RequestMapping("/status/{status}/{id}")
    ResponseEntity<String> respond(@PathVariable int status) {
      return ResponseEntity.status(status).header("Location", "/status/200/login").body("a page");
    }
  }

  static class Shop {
    private final Clients clients;

    Shop(ApplicationContext context) {
      this.clients = new Clients(context);
    }

    @Bean
    SagaDefinition<Order> order() {
      var steps = Step.on(Order.class);
      Set<Program> rolledBack =
          Set.of(Program.COMPENSATES_AT_ANOTHER_BARRIER, Program.COMPENSATION_CATCHES_500);
      Step.Work<Order> ship =
          (call, order) -> {
            if (rolledBack.contains(order.program())) {
              throw new Refusal("sold out");
            }
          };
      return SagaDefinition.named("order", 1, Order.class)
          .then(steps.compensatable("charge", this::charge, this::refund))
          .then(steps.pivot("ship", ship).unchecked())
          .build();
    }

    private Consumer<String> sender(StepContext call, Order order, String address) {
      return path ->
          clients.post(
              order.client(),
              URI.create("http://%s%s/%s".formatted(address, path, call.tx())),
              "{}");
    }

    private void charge(StepContext call, Order order) throws IOException {
      Consumer<String> post = sender(call, order, order.bank());
      Consumer<String> unreachable = sender(call, order, CLOSED);
      switch (order.program()) {
        case CORRECT, COMPENSATION_CATCHES_500 -> post.accept("/charge/none");
        case CORRECT_ON_A_BREAKER -> withFallback(() -> post.accept("/charge/none"));
        case CORRECT_WITHOUT_A_BARRIER, COMPENSATES_AT_ANOTHER_BARRIER -> post.accept("/plain");
        case CORRECT_WITH_A_FAILED_SIDE_CALL -> {
          post.accept("/charge/none");
          ignoring(() -> SideCalls.run(() -> post.accept("/status/500")));
        }
        case CATCHES_A_REFUSAL -> ignoring(() -> post.accept("/charge/declined"));
        case CATCHES_A_ROLLBACK -> ignoring(() -> post.accept("/charge/broken"));
        case CATCHES_THE_FAILURE_OF_A_SECOND_CHANGE -> {
          post.accept("/charge/none");
          ignoring(() -> post.accept("/charge/again"));
        }
        case CATCHES_402 -> ignoring(() -> post.accept("/status/402"));
        case CATCHES_500 -> ignoring(() -> post.accept("/status/500"));
        case CATCHES_A_FAILED_CONNECTION -> ignoring(() -> unreachable.accept("/plain"));
        case FALLBACK_HIDES_A_REFUSAL -> withFallback(() -> post.accept("/charge/declined"));
        case FALLBACK_HIDES_500 -> withFallback(() -> post.accept("/status/500"));
        case FALLBACK_HIDES_A_FAILED_CONNECTION -> withFallback(() -> unreachable.accept("/plain"));
        case NEVER_SENDS -> {}
        case PROXY_SENDS_A_PAGE -> post.accept("/status/200");
        case CONTROLLER_SKIPS_ITS_SERVICE -> post.accept("/charge/skipped");
        case REDIRECTED_TO_A_LOGIN -> post.accept("/status/302");
        case REDIRECTED_ON_A_BREAKER -> withFallback(() -> post.accept("/status/302"));
        case UNSEEN_REPEAT_GETS_409 -> {
          chargeUnseen(call, order);
          post.accept("/status/409");
        }
        case REFUSES_AFTER_ITS_CHARGE -> {
          post.accept("/charge/none");
          throw new Refusal("too expensive");
        }
        case POLICY_REJECTS_AFTER_AN_EFFECT -> {
          chargeUnseen(call, order);
          sender(call, order, order.bank().replace("127.0.0.1", "localhost")).accept("/plain");
        }
        case REPEATS_AT_AN_API_THAT_IGNORES_KEYS -> {
          post.accept("/plain");
          if (call.attempt() == 1) {
            throw new IOException("the response was unreadable");
          }
        }
      }
    }

    /** Charges through a client that records nothing, as a proxy or an SDK does. */
    private static void chargeUnseen(StepContext call, Order order) {
      Attempt step = requireNonNull(Attempt.current());
      var headers = CallHeaders.of(step, step.ref());
      Applications.send(order.bank(), "/charge/none/" + call.tx(), "{}", headers);
    }

    private void refund(StepContext call, Order order) {
      Consumer<String> post = sender(call, order, order.bank());
      if (order.program() == Program.COMPENSATION_CATCHES_500) {
        ignoring(() -> post.accept("/status/500"));
      } else {
        post.accept("/refund");
      }
    }

    private static void ignoring(Runnable request) {
      Throwable unused = catchThrowable(request::run);
    }

    /** Runs a request on another thread, as the circuit breakers that the starter adapts do. */
    private static void withFallback(Runnable request) {
      var code = Attempt.<@Nullable Throwable>propagate(() -> catchThrowable(request::run));
      CompletableFuture.supplyAsync(code, Thread::startVirtualThread).join();
    }
  }

  @Import({Shop.class, TestSagasConfiguration.class})
  static class TestedShop {}

  /** A port that is bound, so that no other test gets it, but refuses connections. */
  @AutoClose private static final Socket RESERVED = reservePort();

  private static final String CLOSED = "127.0.0.1:" + RESERVED.getLocalPort();

  @AutoClose private final Applications applications = new Applications();

  /** Its retention reaches back to the start of the test's clock. */
  private final ApplicationContext bank =
      applications.serve(BarrierRoutes.class, "quorate.barrier.retention=36500d");

  private final JdbcClient sql = bank.getBean(JdbcClient.class);
  private final ApplicationContext optional = start("optional");
  private final ApplicationContext required = start("required");

  DefaultCheckTest() {
    sql.sql(Bank.TABLE).update();
  }

  private static Socket reservePort() {
    try {
      var socket = new Socket();
      socket.bind(new InetSocketAddress("127.0.0.1", 0));
      return socket;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Starts a shop whose circuit breaker for the host {@code localhost} is open. */
  private ApplicationContext start(String receipts) {
    var shop =
        applications.start(
            TestedShop.class,
            "quorate.receipts=" + receipts,
            "quorate.policies.localhost.window-min=1",
            "quorate.policies.localhost.open-first=1h",
            "quorate.policies.localhost.open-max=1h");
    Policy policy = shop.getBean(Policies.class).get("localhost");
    assertThatThrownBy(() ->
        policy.call(() -> {
          throw new IOException("unavailable");
        }));
    assertThat(catchThrowable(() -> policy.call(() -> true))).as("a rejection").isNotNull();
    return shop;
  }

  Stream<Order> orders() {
    String address = Applications.address(bank);
    return Stream.of(Program.values())
        .flatMap(program ->
            (program == Program.POLICY_REJECTS_AFTER_AN_EFFECT
                    ? List.of(ClientKind.REST_CLIENT) // No other client applies policies.
                    : List.of(ClientKind.values()))
                .stream().map(client -> new Order(program, client, address)));
  }

  Stream<Order> ordersWithEvidence() {
    return orders().filter(order -> !order.program().ifOptional.equals(NO_EVIDENCE));
  }

  @Test
  void by_default_the_application_does_not_start() {
    assertThatThrownBy(() -> applications.start(Shop.class))
        .isInstanceOf(SetupException.class)
        .hasMessageEndingWith(": order/charge");
  }

  @ParameterizedTest
  @MethodSource("ordersWithEvidence")
  void without_receipts_a_failed_change_never_passes_for_success(Order order) {
    assertEnds(optional, order, order.program().ifOptional);
  }

  @Tag("extended")
  @ParameterizedTest
  @MethodSource("orders")
  void with_receipts_no_outcome_is_wrong(Order order) {
    // WebClient reports a withheld request as a failed connection, which is retried.
    boolean isRetried =
        order.program() == Program.CATCHES_THE_FAILURE_OF_A_SECOND_CHANGE
            && order.client() == ClientKind.WEB_CLIENT;
    assertEnds(required, order, isRetried ? UNDONE : order.program().ifRequired);
  }

  private void assertEnds(ApplicationContext shop, Order order, String expected) {
    String id = UUID.randomUUID().toString();
    Sagas sagas = shop.getBean(Sagas.class);
    sagas.start(sagas.definition("order", Order.class), id, order);
    TestSagas clock = shop.getBean(TestSagas.class);
    clock.advance(Duration.ofHours(2));

    Outcome<?> outcome = clock.outcome(new TxId(id));
    int charges =
        sql.sql("select count(*) from charge where id = ?").param(id).query(Integer.class).single();
    assertThat(outcome.getClass().getSimpleName() + " " + charges)
        .as("%s: %s", order, outcome)
        .isEqualTo(expected);
  }
}
