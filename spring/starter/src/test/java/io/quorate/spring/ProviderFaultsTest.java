package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Effect;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.spring.CardAccount.Fault;
import io.quorate.spring.internal.client.ClientKind;
import io.quorate.testsupport.Scaled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.Configuration;

/**
 * Runs external steps against a {@link CardAccount} over real HTTP, with cancellations and crashes
 * in virtual time, and compares each outcome with the provider's ledger. {@code -Dquorate.seed}
 * replays one seed.
 */
@Tag("extended")
@Timeout(1_800)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ProviderFaultsTest {
  private static final int ATTEMPTS = 9;
  private static final Retry RETRY =
      Retry.exponential(Duration.ofSeconds(10), Duration.ofMinutes(1));
  private static final ExternalApi API =
      ExternalApi.defaults()
          .withRefusals(400, 402, 422)
          .withNothingToUndo(404)
          .withKeyLifetime(CardAccount.KEY_LIFETIME)
          .withKeyLengthMax(CardAccount.KEY_LENGTH_MAX);

  enum Result {
    DONE,
    UNDONE,
    PARKED_FOR_A_STORED_ERROR,
    PARKED_FOR_A_KEY_ERROR,
    PARKED_FOR_AN_EXPIRED_KEY,
    PARKED_FOR_EXHAUSTED_RETRIES,
    PARKED_NEEDLESSLY,
    WRONG
  }

  @Configuration(proxyBeanMethods = false)
  static class NoBeans {}

  private final Applications applications = new Applications();
  private final Clients clients = new Clients(applications.start(NoBeans.class));
  private final Map<String, CardAccount> accounts = new ConcurrentHashMap<>();
  private final HttpServer server;

  ProviderFaultsTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            var response =
                accounts
                    .get(exchange.getRequestURI().getPath())
                    .handle(
                        exchange.getRequestHeaders().getFirst(TxHeaders.IDEMPOTENCY_KEY),
                        new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(
                response.status(), response.status() == 200 ? response.body().length() : -1);
            if (response.status() == 200) {
              exchange.getResponseBody().write(response.body().getBytes(UTF_8));
            }
          }
        });
    server.start();
  }

  @AfterAll
  void close() {
    server.stop(0);
    applications.close();
  }

  @Test
  @Tag("scaled")
  void settled_outcomes_agree_with_the_providers_ledger() throws Exception {
    Map<Result, List<Long>> seeds = run(Scaled.seeds(300, 10_000), true);

    assertThat(seeds.get(Result.WRONG)).as("seeds with a wrong outcome").isNull();
    assertThat(seeds.get(Result.PARKED_NEEDLESSLY)).as("seeds that parked needlessly").isNull();
  }

  @Test
  void without_settling_the_same_faults_keep_money_and_park_declines() throws Exception {
    assertThat(run(LongStream.rangeClosed(1, 100), false))
        .containsKeys(Result.WRONG, Result.PARKED_NEEDLESSLY);
  }

  private Map<Result, List<Long>> run(LongStream all, boolean isSettling) throws Exception {
    Long only = Long.getLong("quorate.seed");
    Map<Long, Future<Result>> results = new TreeMap<>();
    try (var threads = Executors.newFixedThreadPool(16)) {
      (only == null ? all : LongStream.of(only))
          .forEach(seed ->
              results.put(
                  seed, threads.submit(() -> new Payment(seed).run(API.withSettling(isSettling)))));
    }
    Map<Result, List<Long>> seeds = new EnumMap<>(Result.class);
    for (var each : results.entrySet()) {
      seeds.computeIfAbsent(each.getValue().get(), first -> new ArrayList<>()).add(each.getKey());
    }
    seeds.forEach((result, list) ->
        System.out.printf(
            "settling=%s: %d of %d seeds are %s%n",
            isSettling, list.size(), results.size(), result));
    return seeds;
  }

  /** One saga, whose production protocol this class drives in place of a coordinator. */
  private final class Payment {
    private final String path;
    private final SplittableRandom random;
    private final CardAccount account;

    /** Null for the provider's SDK, whose requests are not recorded. */
    private final ClientKind client;

    private final List<LogRecord> history = new ArrayList<>();
    private final Queue<Call> calls = new ArrayDeque<>();
    private Instant wakeAt = Instant.MIN;
    private int epoch = 1;
    private int lastAttempt;
    private boolean isStockHeld;
    private boolean wasDownForADay;
    private boolean missedARepeat;
    private boolean wasCancelled;

    Payment(long seed) {
      path = "/" + seed;
      random = new SplittableRandom(seed);
      account = new CardAccount(random.split());
      accounts.put(path, account);
      client = random.nextInt(5) == 0 ? null : List.of(ClientKind.values()).get(random.nextInt(4));
    }

    Result run(ExternalApi api) throws Exception {
      var steps = Step.on(String.class);
      boolean isPivot = random.nextInt(4) == 0;
      boolean isSoldOut = random.nextInt(3) == 0;
      var charge =
          isPivot
              ? steps.pivot("charge", String.class, this::charge).retry(RETRY.attempts(ATTEMPTS))
              : steps
                  .compensatable(
                      "charge",
                      String.class,
                      this::charge,
                      (call, order, id) -> id.ifPresent(known -> refund(call, known)))
                  .retry(RETRY.attempts(2))
                  .undoRetry(RETRY.attempts(ATTEMPTS));
      if (random.nextBoolean() && isPivot) {
        charge = charge.failOn(RuntimeException.class);
      }
      var saga =
          SagaDefinition.named("order", 1, String.class)
              .then(
                  steps.compensatable(
                      "stock",
                      (call, order) -> isStockHeld = true,
                      (call, order) -> isStockHeld = false))
              .then(
                  charge
                      .retryWindow(Duration.ofSeconds(2))
                      .external(api.withOwnClient(client == null)));
      if (!isPivot) {
        saga.then(
            steps.pivot(
                "ship",
                (call, order) -> {
                  if (isSoldOut) {
                    throw new Refusal("sold out");
                  }
                }));
      }
      Outcome<?> outcome = drive(saga.build().protocol());
      return missedARepeat ? Result.WRONG : judge(outcome);
    }

    private String charge(StepContext call, String order) {
      missedARepeat |= account.mayHaveActed() && !call.isRepeat();
      String id = post(call, "charge");
      if (id.equals(CardAccount.DECLINED)) {
        throw new Refusal("declined");
      }
      return id;
    }

    private void refund(StepContext call, String id) {
      missedARepeat |= !call.isRepeat();
      try {
        post(call, id);
      } catch (RuntimeException rejected) {
        if (!account.wasRefundedByHand) {
          throw rejected;
        }
        call.markAlreadyUndone();
      }
    }

    private String post(StepContext call, String body) {
      if (client != null) {
        return clients.post(
            client, URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path), body);
      }
      var response = account.handle(call.key(), body);
      if (response.status() == 400 && !call.isRepeat()) {
        throw new Refusal("invalid request");
      }
      if (response.status() != 200 && response.status() != 402) {
        throw new IllegalStateException("HTTP " + response.status());
      }
      return response.body();
    }

    private <S> Outcome<?> drive(TransactionProtocol<S> protocol) throws Exception {
      TxId id = new TxId("x".repeat(random.nextInt(45, 58)));
      S state =
          apply(
              protocol.begin(
                  id,
                  Codec.of(String.class).encode("lamp"),
                  new Epoch("node", epoch),
                  account.now(),
                  Map.of()));
      int cancelAt = random.nextInt(10);
      for (int turn = 0; protocol.standing(state).outcome() instanceof Outcome.Pending; turn++) {
        assertThat(turn).as("the turns of %s", path).isLessThan(1_000);
        Call call = calls.poll();
        boolean isCancelled = turn == cancelAt;
        boolean crashes = epoch < 4 && random.nextInt(12) == 0;
        Verdict verdict = new Verdict.Unknown("interrupted");
        if (call != null && (!(isCancelled || crashes) || random.nextInt(4) > 0)) {
          Verdict actual = protocol.perform(state, call);
          verdict = isCancelled && random.nextBoolean() ? verdict : actual;
        }
        if (isCancelled) {
          wasCancelled = true;
          state =
              apply(
                  protocol.step(
                      state, new Input.Cancel("by the customer", account.now()), Map.of()));
        }
        if (crashes) {
          state = apply(protocol.recover(crash(), Map.of()));
        } else if (call != null) {
          state =
              apply(protocol.step(state, new Input.Reply(call, verdict, account.now()), Map.of()));
        } else if (calls.isEmpty()) {
          account.advanceTo(wakeAt);
          state = apply(protocol.step(state, new Input.Tick(account.now()), Map.of()));
        }
      }
      return protocol.standing(state).outcome();
    }

    private Recovery crash() {
      calls.clear();
      while (history.getLast().force() == LogRecord.Force.LAZY && random.nextBoolean()) {
        history.removeLast();
      }
      boolean isLong = random.nextInt(10) == 0;
      wasDownForADay |= isLong;
      account.advanceTo(account.now().plus(isLong ? Duration.ofHours(25) : Duration.ofSeconds(5)));
      return new Recovery(List.copyOf(history), new Epoch("node", ++epoch), account.now(), true);
    }

    private <S> S apply(Transition<S> transition) {
      history.addAll(transition.records());
      for (Effect effect : transition.effects()) {
        if (effect instanceof Effect.Start(Call call)) {
          calls.add(call);
          lastAttempt = call.ref().attempt();
        } else if (effect instanceof Effect.WakeAt(Instant at)) {
          wakeAt = at;
        }
      }
      return transition.next();
    }

    private Result judge(Outcome<?> outcome) {
      account.advanceTo(account.now().plus(Duration.ofDays(2)));
      boolean isPaid = account.ledger.equals(List.of(1));
      boolean isEven = account.ledger.isEmpty() || account.ledger.equals(List.of(1, -1));
      return switch (outcome) {
        case Outcome.Done<?> done when isPaid -> Result.DONE;
        case Outcome.Undone<?> undone when isEven && !isStockHeld -> Result.UNDONE;
        case Outcome.Parked<?> parked when isPaid || isEven -> excuse(parked.why());
        default -> Result.WRONG;
      };
    }

    /** After a doubt, the 400 or 422 of an invalid card cannot be told from an error of its key. */
    private Result excuse(String why) {
      boolean hadDoubt = epoch > 1 || wasCancelled || !account.suffered.equals(Set.of(Fault.NONE));
      if (why.contains("idempotency key") && wasDownForADay) {
        return Result.PARKED_FOR_AN_EXPIRED_KEY;
      } else if (account.suffered.contains(Fault.STORED_ERROR) && why.contains("500")) {
        return Result.PARKED_FOR_A_STORED_ERROR;
      } else if ((account.suffered.contains(Fault.KEY_ERROR) && why.contains("400"))
          || (account.card == CardAccount.Card.UNKNOWN_TOKEN && hadDoubt && why.contains("400"))
          || (account.card == CardAccount.Card.INVALID && why.contains("422"))) {
        return Result.PARKED_FOR_A_KEY_ERROR;
      }
      return account.suffered.contains(Fault.OUTAGE) && lastAttempt >= ATTEMPTS
          ? Result.PARKED_FOR_EXHAUSTED_RETRIES
          : Result.PARKED_NEEDLESSLY;
    }
  }
}
