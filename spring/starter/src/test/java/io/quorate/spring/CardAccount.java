package io.quorate.spring;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * One customer at a payment provider that is no barrier. It refunds only charges that exist, stores
 * the first result under each key for a day, and has its own clock. Used by one request at a time.
 */
final class CardAccount {
  static final Duration KEY_LIFETIME = Duration.ofDays(1);
  static final int KEY_LENGTH_MAX = 64;
  static final String DECLINED = "declined";

  enum Card {
    GOOD,
    DECLINED,
    DECLINED_IN_A_200,
    INVALID,
    UNKNOWN_TOKEN
  }

  enum Fault {
    NONE,
    REQUEST_LOST,
    /** The request waits in a proxy, and may arrive after the saga has ended. */
    REQUEST_DELAYED,
    RESPONSE_LOST,
    /** The request completes late, and its key is in use until then. */
    SLOW,
    RATE_LIMITED,
    TOKEN_EXPIRED,
    /** The key keeps returning 500, although the request may complete later. */
    STORED_ERROR,
    /** The response is lost, and every repeat is taken for a different request. */
    KEY_ERROR,
    OUTAGE
  }

  record Response(int status, String body) {
    static Response of(int status) {
      return new Response(status, "error");
    }
  }

  private record Event(Instant at, Runnable action) {}

  final Card card;

  /** The charges and refunds, as 1 and -1. */
  final List<Integer> ledger = new ArrayList<>();

  final Set<Fault> suffered = EnumSet.noneOf(Fault.class);
  volatile boolean wasRefundedByHand;
  private final RandomGenerator random;
  private final boolean supportRefundsFirst;
  private final int keyInUse;
  private final Map<String, Response> stored = new HashMap<>();
  private final Queue<Event> events = new PriorityQueue<>(Comparator.comparing(Event::at));
  private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private Instant downUntil = now;
  private int faultsLeft;

  CardAccount(RandomGenerator random) {
    this.random = random;
    card = random.nextInt(3) > 0 ? Card.GOOD : List.of(Card.values()).get(random.nextInt(5));
    supportRefundsFirst = random.nextInt(3) == 0;
    keyInUse = random.nextBoolean() ? 409 : 422;
    faultsLeft = random.nextInt(5);
  }

  /** Returns whether a request has arrived that was not turned away with 401 or 429. */
  boolean mayHaveActed() {
    return !Set.of(Fault.RATE_LIMITED, Fault.TOKEN_EXPIRED).containsAll(suffered);
  }

  Instant now() {
    return now;
  }

  void advanceTo(Instant time) {
    while (!events.isEmpty() && !events.element().at().isAfter(time)) {
      now = events.element().at();
      events.remove().action().run();
    }
    now = time.isAfter(now) ? time : now;
  }

  /**
   * Charges the card if the body is {@code charge}, and otherwise refunds the charge with that ID.
   */
  Response handle(String key, String body) {
    if (key.length() > KEY_LENGTH_MAX) {
      return Response.of(422);
    }
    if (now.isBefore(downUntil)) {
      return Response.of(503);
    }
    List<Fault> possible = List.of(Fault.values());
    Fault fault =
        faultsLeft-- > 0
            ? possible.get(
                random.nextInt(
                    random.nextInt(3) == 0
                        ? possible.size()
                        : possible.indexOf(Fault.STORED_ERROR)))
            : Fault.NONE;
    suffered.add(fault);
    switch (fault) {
      case NONE -> {
        return process(key, body);
      }
      case RATE_LIMITED -> {
        return Response.of(429);
      }
      case TOKEN_EXPIRED -> {
        return Response.of(401);
      }
      case REQUEST_LOST -> {}
      case REQUEST_DELAYED -> soon(() -> process(key, body));
      case RESPONSE_LOST -> process(key, body);
      case SLOW -> occupy(key, keyInUse, () -> stored.put(key, execute(body)));
      case STORED_ERROR -> occupy(key, 500, random.nextBoolean() ? () -> execute(body) : () -> {});
      case KEY_ERROR -> occupy(key, 400, () -> execute(body));
      case OUTAGE -> downUntil = now.plus(Duration.ofMinutes(random.nextInt(20)));
    }
    return Response.of(504);
  }

  private Response process(String key, String body) {
    if (!stored.containsKey(key)) {
      store(key, execute(body));
    }
    return stored.get(key);
  }

  private void occupy(String key, int status, Runnable completion) {
    if (!stored.containsKey(key)) {
      store(key, Response.of(status));
      soon(completion);
    }
  }

  private void store(String key, Response response) {
    stored.put(key, response);
    events.add(new Event(now.plus(KEY_LIFETIME), () -> stored.remove(key)));
  }

  private void soon(Runnable action) {
    events.add(new Event(now.plusMillis(random.nextInt(20_000)), action));
  }

  private Response execute(String body) {
    if (!body.equals("charge")) {
      if (!body.equals("ch_1") || ledger.isEmpty()) {
        return Response.of(404);
      }
      ledger.add(-1);
      wasRefundedByHand = supportRefundsFirst;
      return wasRefundedByHand ? Response.of(400) : new Response(200, "re_1");
    }
    return switch (card) {
      case GOOD -> {
        ledger.add(1);
        yield new Response(200, "ch_" + ledger.size());
      }
      case DECLINED -> new Response(402, DECLINED);
      case DECLINED_IN_A_200 -> new Response(200, DECLINED);
      case INVALID -> Response.of(422);
      case UNKNOWN_TOKEN -> Response.of(400);
    };
  }
}
