package io.quorate.playground.overload;

import io.quorate.playground.run.Json;
import io.quorate.playground.run.Run;
import io.quorate.playground.run.Simulation;
import io.quorate.resilience.SimulatedPolicy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/** A client, its policy and a service. Every action other than a tick toggles a {@link Switch}. */
public final class Overload implements Simulation {
  static final int TICK_MILLIS = 100;

  /** The samples that the charts show. */
  static final int COLUMNS = 60;

  private final SimulatedPolicy policy;
  private final Service service;
  private final Client client;
  private final Set<Switch> switchedOn = EnumSet.of(Switch.RETRIES);
  private final List<Sample> samples = new ArrayList<>();

  /** The latest samples, as they are drawn. */
  private final Queue<Json> columns = new ArrayDeque<>();

  private Sample sample = new Sample();
  private int millis;

  /** Creates a healthy service, and a client that retries and has no remedy switched on. */
  public Overload(int seed) {
    policy = new SimulatedPolicy(Client.CONFIG, seed);
    service = new Service(new Jitter(seed, 1));
    client = new Client(policy, service::receive, new Jitter(seed, 2), new Jitter(seed, 3));
  }

  @Override
  public boolean apply(String action) {
    if (action.equals(Run.TICK)) {
      return tick();
    }
    Switch toggled = Switch.of(action);
    boolean isOn = switchedOn.add(toggled);
    if (!isOn) {
      switchedOn.remove(toggled);
    }
    switch (toggled) {
      case SLOW -> service.switchSlow(isOn);
      case SURGE -> client.switchSurge(isOn);
      case RETRIES -> client.switchRetries(isOn);
      case BUDGET -> policy.switchBudget(isOn, Client.nanos(millis));
      case BREAKER -> policy.switchBreaker(isOn);
      case LIMIT -> policy.switchLimit(isOn, Client.nanos(millis));
    }
    return true;
  }

  /** Returns whether the tick has completed a sample. */
  private boolean tick() {
    for (int end = millis + TICK_MILLIS; millis < end; millis++) {
      client.advance(millis, sample);
      service.advance(millis, request -> client.receive(request, millis, sample));
    }
    if (millis % Sample.MILLIS != 0) {
      return false;
    }
    sample.queued = service.queued();
    sample.abandoned = service.abandoned();
    samples.add(sample);
    if (columns.size() == COLUMNS) {
      columns.remove();
    }
    columns.add(column());
    sample = new Sample();
    return true;
  }

  @Override
  public boolean isIdle() {
    return false;
  }

  SimulatedPolicy policy() {
    return policy;
  }

  /** Returns all completed samples, oldest first. */
  List<Sample> samples() {
    return samples;
  }

  private String switches() {
    return String.join("", switchedOn.stream().map(each -> each.action).toList());
  }

  private Json column() {
    return new Json()
        .put("on", switches())
        .put("succeeded", Sample.perSecond(sample.succeeded))
        .put("timedOut", Sample.perSecond(sample.timedOut))
        .put("rejected", Sample.perSecond(sample.rejected))
        .put("first", Sample.perSecond(sample.firstAttempts))
        .put("retries", Sample.perSecond(sample.retries))
        .put("wasted", Sample.perSecond(sample.wasted))
        .put("capacity", service.capacityPerSecond())
        .put("awaited", sample.queued - sample.abandoned)
        .put("abandoned", sample.abandoned);
  }

  @Override
  public Json frame() {
    List<Json> workers = new ArrayList<>();
    for (Request request : service.running()) {
      workers.add(
          new Json()
              .put("work", request == null ? "idle" : request.isAwaited ? "awaited" : "abandoned"));
    }
    return new Json()
        .put("millis", millis)
        .put("on", switches())
        .put("callsPerSecond", client.callsPerSecond())
        .put("inFlight", client.inFlight())
        .put("savedRetries", policy.savedRetries())
        .put("breaker", policy.breakerState())
        .put("limit", policy.limit())
        .put("shedding", policy.isShedding())
        .put("queued", service.queued())
        .put("abandoned", service.abandoned())
        .put("queueMax", Service.QUEUE_MAX)
        .put("workMillis", service.workMillis())
        .put("workers", workers)
        .put("columnMillis", Sample.MILLIS)
        .put("columnsMax", COLUMNS)
        .put("columns", columns);
  }
}
