package io.quorate.docs;

import com.sun.net.httpserver.Authenticator;
import com.sun.net.httpserver.BasicAuthenticator;
import com.sun.net.httpserver.HttpServer;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.remote.http.TxConsole;
import io.quorate.core.tx.remote.http.TxHttp;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import io.quorate.saga.TestSagas;
import io.quorate.tcc.Participant;
import io.quorate.tcc.Resource;
import io.quorate.tcc.TccCall;
import io.quorate.tcc.TccCoordinator;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.Principal;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A shop with sagas and TCC transactions in various states, and its console. The browser tests and
 * screenshots run it. It prints its port and serves until its standard input is closed.
 */
final class ConsoleExample {
  private static final Retry THREE_TIMES =
      Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(2)).attempts(3);
  private static final String MARKUP = "<script>document.title='run'</script><img src=x>";
  private static final SagaDefinition<String> BULK = bulk();
  private static final SagaDefinition<String> REFUND = refund();
  private static final SagaDefinition<String> PAYOUT = payout();

  record Order(int number, String customer, long cents) {}

  record Approval(boolean approved) {}

  private volatile boolean isOutage = true;

  public static void main(String[] arguments) throws Exception {
    ConsoleExample shop = new ConsoleExample();
    SagaDefinition<Order> order = shop.order();
    Participant<Long, String> debit = account("debit");
    Participant<Long, String> credit = account("credit");
    try (TestSagas orders = TestSagas.open(order);
        TestSagas imports = TestSagas.open(BULK);
        TestSagas desk = TestSagas.open(REFUND, PAYOUT);
        var contractLog = FileTransactionLog.open(Path.of(arguments[0], "contracts"));
        SagaCoordinator contracts = shop.openContracts(contractLog);
        var log = FileTransactionLog.open(Path.of(arguments[0], "payments"));
        TccCoordinator tcc = TccCoordinator.open(log, debit, credit);
        var mixedLog = FileTransactionLog.open(Path.of(arguments[0], "mixed"));
        SagaCoordinator mixedSagas = SagaCoordinator.open(mixedLog, PAYOUT);
        TccCoordinator mixedTcc = TccCoordinator.open(mixedLog, debit, credit)) {
      mixedSagas.run(PAYOUT, new TxId("payout/9"), "east");
      mixedTcc.run(
          new TxId("transfer/9"), Duration.ofMinutes(5), debit.with(50L), credit.with(50L));
      for (int number = 4708; number <= 4715; number++) {
        orders.run(
            order,
            new TxId("order/" + number),
            new Order(number, "c-" + (100 + number % 5), number > 4713 ? 250_000 : 4_990));
        orders.advance(Duration.ofSeconds(47));
      }
      tcc.run(new TxId("transfer/1"), Duration.ofMinutes(5), debit.with(50L), credit.with(50L));
      shop.isOutage = false;
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      mount(server, orders.coordinator(), tcc, login(), Set.of("on-call"));
      mountApis(server, orders.coordinator(), tcc);
      server.createContext(
          "/mixed/",
          TxHttp.console(
              TxConsole.builder()
                  .coordinator("sagas", mixedSagas::operator)
                  .coordinator("tcc", mixedTcc::operator)
                  .log("log", mixedLog)
                  .authorizer(_ -> Optional.of("on-call"))
                  .build()));
      mountImports(server, imports);
      mountDesk(server, desk);
      server.createContext(
          "/contracts/",
          TxHttp.console(
              TxConsole.builder()
                  .coordinator("contracts", contracts::operator)
                  .log("log", contractLog)
                  .authorizer(caller -> Optional.of("on-call"))
                  .build()));
      server.start();
      System.out.println(server.getAddress().getPort());
      System.in.transferTo(OutputStream.nullOutputStream());
      server.stop(0);
    }
  }

  private static void mountApis(HttpServer server, SagaCoordinator sagas, TccCoordinator tcc) {
    server.createContext("/ops/", TxHttp.operator(sagas.operator(), Set.of()));
    server.createContext("/tcc-ops/", TxHttp.operator(tcc.operator(), Set.of()));
  }

  private static void mount(
      HttpServer server,
      SagaCoordinator sagas,
      TccCoordinator tcc,
      Authenticator login,
      Set<String> operators) {
    // #region console
    TxConsole console =
        TxConsole.builder()
            .coordinator("orders", sagas::operator)
            .coordinator("payments", tcc::operator)
            .authorizer(
                caller -> caller.principal().map(Principal::getName).filter(operators::contains))
            .build();
    server.createContext("/admin/console", TxHttp.console(console)).setAuthenticator(login);
    // #endregion
  }

  /**
   * Mounts a console with more results and events than fit on a page, with markup in every text.
   */
  private static void mountImports(HttpServer server, TestSagas imports) {
    imports.run(BULK, new TxId("<b>a+b&c#%/?</b>"), MARKUP);
    for (int number = 10; number < 40; number++) {
      imports.run(BULK, new TxId("import/" + number), "plain");
    }
    imports.advance(Duration.ofMinutes(1));
    TxConsole console =
        TxConsole.builder()
            .coordinator("bulk imports", imports.coordinator()::operator)
            .showPayloads(true)
            .build();
    server.createContext("/imports/", TxHttp.console(console));
  }

  /** Mounts a console for two operators. Any other user can only read. */
  private static void mountDesk(HttpServer server, TestSagas desk) {
    for (int number = 1; number <= 6; number++) {
      desk.run(REFUND, new TxId("refund/" + number), "");
      desk.run(PAYOUT, new TxId("payout/" + number), number <= 2 ? "north" : "south");
    }
    Set<String> operators = Set.of("on-call", "support");
    TxConsole console =
        TxConsole.builder()
            .coordinator("desk", desk.coordinator()::operator)
            .authorizer(
                caller -> caller.principal().map(Principal::getName).filter(operators::contains))
            .build();
    server.createContext("/desk/", TxHttp.console(console)).setAuthenticator(login());
  }

  private static SagaDefinition<String> refund() {
    Steps<String> steps = Step.on(String.class);
    Step.Work<String> succeed = (context, input) -> {};
    return SagaDefinition.named("refund", 1, String.class)
        .allOf(
            steps.compensatable("check-order", succeed, succeed),
            steps.compensatable("check-payment", succeed, succeed),
            steps.compensatable("check-parcel", succeed, succeed),
            steps.compensatable("check-customer", succeed, succeed))
        .then(steps.await("account", String.class, Duration.ofDays(3)))
        .then(steps.await("returned", Void.class, Duration.ofDays(3)))
        .then(steps.pivot("pay-back", succeed))
        .build();
  }

  private static SagaDefinition<String> payout() {
    Steps<String> steps = Step.on(String.class);
    return SagaDefinition.named("payout", 1, String.class)
        .tag("bank", bank -> bank)
        .then(
            steps.retriable("transfer", String.class, (call, bank) -> fail()).retry(Retry.never()))
        .then(steps.retriable("notify", (call, bank) -> fail()).retry(Retry.never()))
        .build();
  }

  private static String fail() throws IOException {
    throw new IOException("the bank is unavailable");
  }

  /**
   * Opens a coordinator with long-running sagas, one of which has a version that is no longer
   * deployed.
   */
  private SagaCoordinator openContracts(FileTransactionLog log) throws Exception {
    SagaDefinition<String> dropped = renewal(1);
    try (SagaCoordinator previous = SagaCoordinator.open(log, dropped)) {
      previous.start(dropped, new TxId("renewal/old"), "");
    }
    Steps<String> steps = Step.on(String.class);
    Step.Work<String> send =
        (context, channel) -> {
          if (isOutage) {
            throw new IOException(channel + " is unavailable");
          }
        };
    var invoice =
        SagaDefinition.named("invoice", 1, String.class)
            .tag("channel", channel -> channel)
            .then(steps.retriable("send", send).retry(Retry.never()))
            .build();
    var rollout =
        SagaDefinition.named("rollout", 1, String.class)
            .then(steps.pivot("announce", (context, input) -> {}))
            .forEach(
                "sites",
                input -> IntStream.range(0, 60).boxed().toList(),
                Step.on(Integer.class)
                    .sleepFor("site", (context, site) -> Duration.ofDays(site < 23 ? 0 : 7))
                    .parallelism(8))
            .then(steps.retriable("report", (context, input) -> {}))
            .build();
    SagaDefinition<String> renewal = renewal(2);
    SagaCoordinator sagas = SagaCoordinator.open(log, renewal, invoice, rollout);
    sagas.start(renewal, new TxId("renewal/1"), "");
    sagas.start(renewal, new TxId("renewal/2"), "");
    sagas.start(rollout, new TxId("rollout/1"), "");
    for (int number = 100; number < 203; number++) {
      sagas.run(invoice, new TxId("invoice/" + number), number < 200 ? "mail" : "fax");
    }
    return sagas;
  }

  private static SagaDefinition<String> renewal(int version) {
    Steps<String> steps = Step.on(String.class);
    return SagaDefinition.named("renewal", version, String.class)
        .then(
            steps.firstOf(
                "decision",
                steps.await("accepted", String.class, Duration.ofDays(90)),
                steps.await("declined", Void.class, Duration.ofDays(90)),
                steps.sleep("expired", Duration.ofDays(30))))
        .then(steps.pivot("update-contract", (context, input) -> {}))
        .build();
  }

  private static SagaDefinition<String> bulk() {
    Step<String, Void> parse =
        Step.on(String.class)
            .retriable(
                "parse",
                (context, text) -> {
                  if (text.equals(MARKUP)) {
                    throw new IOException(text + context.branch().attempt());
                  }
                });
    return SagaDefinition.named("import", 1, String.class)
        .tag("file", text -> text)
        .then(parse.retry(THREE_TIMES.attempts(150)))
        .build();
  }

  private static Authenticator login() {
    return new BasicAuthenticator("shop") {
      @Override
      public boolean checkCredentials(String user, String password) {
        return password.equals("example");
      }
    };
  }

  private SagaDefinition<Order> order() {
    Steps<Order> steps = Step.on(Order.class);
    Step.Work<Order> succeed = (context, order) -> {};
    return SagaDefinition.named("place-order", 1, Order.class)
        .tag("order", Order::number)
        .tag("customer", Order::customer)
        .allOf(
            steps.compensatable("reserve-stock", succeed, succeed),
            steps.compensatable("redeem-coupon", succeed, succeed))
        .then(
            steps
                .await("approval", Approval.class, Duration.ofDays(3))
                .when((context, order) -> order.cents() > 100_000))
        .then(steps.pivot("charge-card", (context, order) -> charge(order)))
        .then(
            steps
                .retriable("ship", String.class, (context, order) -> ship(order))
                .retry(THREE_TIMES))
        .then(steps.retriable("send-receipt", succeed))
        .build();
  }

  private static void charge(Order order) {
    if (order.number() == 4709) {
      throw new Refusal("card declined");
    }
  }

  private String ship(Order order) throws IOException {
    if (isOutage && Set.of(4711, 4712).contains(order.number())) {
      throw new IOException("the carrier returned 503 Service Unavailable");
    }
    return "parcel-" + order.number();
  }

  private static Participant<Long, String> account(String name) {
    Resource<Long, String> account =
        new Resource<>() {
          @Override
          public String reserve(TccCall<String> call, Long cents) {
            return "held";
          }

          @Override
          public void confirm(TccCall<String> call, Long cents) throws IOException {
            if (name.equals("credit")) {
              throw new IOException("the bank is unavailable");
            }
          }

          @Override
          public void cancel(TccCall<String> call, Long cents) {}
        };
    return Participant.named(name, Long.class, String.class)
        .local(account)
        .on(new Terms(Duration.ofMinutes(1), THREE_TIMES, THREE_TIMES));
  }
}
