package io.quorate.playground.overload;

import io.quorate.resilience.SimulatedPolicy;

/**
 * The playground's client and service with a reader's retry rule, on a network that loses 5% of the
 * requests.
 */
public final class RetryTrial {
  /** The totals of a period, and the service at its end. */
  public record Period(int calls, int retries, int succeeded, int queued, int capacityPerSecond) {}

  private final Service service;
  private final Client client;
  private int now;

  /** Creates a healthy, idle service. */
  public RetryTrial(RetryRule rule, int seed) {
    service = new Service(new Jitter(seed, 1));
    Jitter losses = new Jitter(seed, 4);
    client =
        new Client(
            new SimulatedPolicy(Client.CONFIG, seed),
            request -> {
              if (losses.between(1, 100) > 5) {
                service.receive(request);
              }
            },
            new Jitter(seed, 2),
            new Jitter(seed, 3));
    client.retryBy(rule);
  }

  /** Advances the simulated time. */
  public Period run(int seconds, boolean isSlow) {
    Sample sample = new Sample();
    service.switchSlow(isSlow);
    for (int end = now + seconds * 1000; now < end; now++) {
      client.advance(now, sample);
      service.advance(now, request -> client.receive(request, now, sample));
    }
    return new Period(
        sample.firstAttempts,
        sample.retries,
        sample.succeeded,
        service.queued(),
        service.capacityPerSecond());
  }
}
