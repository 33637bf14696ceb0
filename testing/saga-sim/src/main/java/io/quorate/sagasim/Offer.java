package io.quorate.sagasim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.codec.Codec;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import io.quorate.saga.Winner;
import java.time.Duration;

/**
 * The order saga's {@code firstOf} step, which waits for the first of three options: two signals
 * and a timer. Both signals carry the same value, so only the option's name shows which one won.
 * Clients and checkers therefore represent the winner as a {@link Payload} whose text is that name.
 */
record Offer(Steps<Payload> steps, Codec<Payload> codec) {
  static final String STEP = "offer";
  static final Payload EXPIRED = new Payload(0, "expired");

  /** Returns the length of the timer. */
  static Duration validity(Scenario scenario) {
    return scenario.signalTimeout().dividedBy(2);
  }

  Step<Payload, Winner> step(String name, Scenario scenario) {
    return steps.firstOf(
        name,
        option(STEP + "-0"),
        option(STEP + "-1"),
        steps.sleep(EXPIRED.text(), validity(scenario)));
  }

  private Step<Payload, Payload> option(String name) {
    return steps.await(name, codec, Duration.ofDays(1));
  }

  Winner signal(Payload winner) {
    return Winner.of(option(winner.text()), new Payload(winner.format(), "yes"));
  }

  /** Reads the stored form, <code>{"option":value}</code>, without the production codec. */
  static Payload decode(byte[] stored) {
    String[] parts = new String(stored, UTF_8).split("[\":]+", -1);
    return parts[1].equals(EXPIRED.text())
        ? EXPIRED
        : new Payload(Integer.parseInt(parts[2]), parts[1]);
  }
}
