package io.quorate.demo.live;

import static java.util.Objects.requireNonNullElse;

import io.quorate.demo.database.Department;
import io.quorate.demo.live.Snapshot.Event;
import io.quorate.demo.live.Snapshot.Link;
import io.quorate.demo.live.Snapshot.NodeView;
import io.quorate.demo.live.Snapshot.Point;
import io.quorate.demo.live.Snapshot.Saga;
import io.quorate.demo.order.OrderReplica;
import io.quorate.demo.process.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.ToDoubleBiFunction;
import org.jspecify.annotations.Nullable;

/** Turns consecutive scrapes of all nodes into rates, a history and events. Not thread-safe. */
final class Monitor {
  private static final int HISTORY_MAX = 120;
  private static final int EVENTS_MAX = 60;
  private static final String REQUESTS = "quorate_gateway_request_duration_seconds";
  private static final String ATTEMPTS = "quorate_resilience_attempt_duration_seconds_count";
  private static final String ENDED = "quorate_tx_ended_total";

  private record Scrape(long pid, double second, Metrics metrics) {}

  /** A node's current metrics, and their growth over the last {@code seconds}. */
  private record Sample(Metrics now, Metrics growth, double seconds) {
    double rate(String name, String... labels) {
      return growth.sum(name, labels) / seconds;
    }
  }

  private static final Sample NO_RESPONSE = new Sample(Metrics.NONE, Metrics.NONE, 1);

  private final Controls shop;
  private final StatusClient status;
  private final long beganNanos = System.nanoTime();
  private final Map<String, Scrape> scrapes = new HashMap<>();
  private final Map<String, String> lastSeen = new HashMap<>();
  private final Map<Long, Long> recoveredByPid = new HashMap<>();
  private final Deque<Point> history = new ArrayDeque<>();
  private final Deque<Event> events = new ArrayDeque<>();

  Monitor(Controls shop, StatusClient status) {
    this.shop = shop;
    this.status = status;
  }

  /** Scrapes all nodes. */
  Snapshot next() throws InterruptedException {
    List<NodeView> nodes = new ArrayList<>();
    List<Link> links = new ArrayList<>();
    List<Sample> samples = new ArrayList<>();
    Optional<List<String>> open = Optional.empty();
    for (Node node : shop.nodes()) {
      Sample sample = sample(node);
      samples.add(sample);
      nodes.add(view(node, sample));
      if (node.name().startsWith(OrderReplica.NAME) && !sample.now().series().isEmpty()) {
        Department.SERVICES.forEach(to -> links.add(link(node, to.lowerName(), sample)));
        recordTakeover(node);
        open = open.isPresent() ? open : status.openTransactions(node);
      }
    }
    history.addLast(point(samples));
    if (history.size() > HISTORY_MAX) {
      history.removeFirst();
    }
    return new Snapshot(
        nodes, links, List.copyOf(history), List.copyOf(events), open.orElse(List.of()));
  }

  private double elapsedSeconds() {
    return (System.nanoTime() - beganNanos) / 1e9;
  }

  private Sample sample(Node node) throws InterruptedException {
    long pid = node.pid();
    Optional<Metrics> scraped = status.metrics(node);
    if (scraped.isEmpty()) {
      return NO_RESPONSE;
    }
    Metrics now = scraped.get();
    Scrape before = scrapes.put(node.name(), new Scrape(pid, elapsedSeconds(), now));
    return before == null || before.pid() != pid
        ? new Sample(now, Metrics.NONE, 1)
        : new Sample(now, now.since(before.metrics()), elapsedSeconds() - before.second());
  }

  private NodeView view(Node node, Sample sample) {
    Node.State state = node.state();
    if (hasChanged(node.name(), state)) {
      addEvent(state.name(), node, "", List.of());
    }
    String role = role(sample.now());
    if (!role.isEmpty() && hasChanged(node.name() + " role", role) && role.equals("LEADER")) {
      addEvent(role, node, "", List.of());
    }
    double rate =
        sample.rate(REQUESTS + "_count")
            + sample.rate("shop_calls_total")
            + sample.rate("etcd_server_proposals_committed_total");
    return new NodeView(node.name(), state, node.pid(), rate, role);
  }

  private static String role(Metrics metrics) {
    if (!metrics.series().containsKey("etcd_server_has_leader")) {
      return "";
    } else if (metrics.sum("etcd_server_is_leader") > 0) {
      return "LEADER";
    }
    return metrics.sum("etcd_server_has_leader") > 0 ? "FOLLOWER" : "LEADERLESS";
  }

  private Link link(Node from, String to, Sample sample) {
    String policy = "quorate_resilience_policy=\"" + to + '"';
    boolean isOpen = sample.now().sum("quorate_resilience_breaker_open", policy) > 0;
    if (hasChanged(from.name() + " to " + to, isOpen)) {
      addEvent(isOpen ? "BREAKER_OPEN" : "BREAKER_CLOSED", from, to, List.of());
    }
    // A business refusal, such as a declined card, is not a failure of the service.
    double failures =
        sample.rate(ATTEMPTS, policy, "error_type=")
            - sample.rate(ATTEMPTS, policy, "error_type=\"FAILED_PRECONDITION\"")
            + sample.rate("quorate_resilience_refusals_total", policy);
    return new Link(
        from.name(),
        to,
        sample.rate(ATTEMPTS, policy),
        failures,
        isOpen,
        sample.now().sum("quorate_resilience_in_flight", policy),
        sample.now().sum("quorate_resilience_limit", policy));
  }

  /** Reports the sagas that a replica has taken over since the previous scrape. */
  private void recordTakeover(Node replica) {
    long pid = replica.pid();
    shop.standing(replica)
        .ifPresent(replicaStatus -> {
          long total = replicaStatus.getRecovered();
          long newTakeovers = total - requireNonNullElse(recoveredByPid.put(pid, total), 0L);
          if (newTakeovers > 0) {
            List<Saga> sagas =
                replicaStatus.getTakeoversList().stream()
                    .limit(newTakeovers)
                    .map(saga -> new Saga(saga.getId(), saga.getLastEventMillis()))
                    .toList();
            addEvent("TAKEOVER", replica, Long.toString(newTakeovers), sagas);
          }
        });
  }

  private Point point(List<Sample> samples) {
    ToDoubleBiFunction<String, String> ended =
        (family, outcome) ->
            samples.stream()
                .mapToDouble(one -> one.rate(ENDED, "family=\"" + family, "outcome=\"" + outcome))
                .sum();
    Metrics gateway = samples.getFirst().growth();
    return new Point(
        elapsedSeconds(),
        ended.applyAsDouble("saga", "done"),
        ended.applyAsDouble("saga", "undone"),
        ended.applyAsDouble("tcc", ""),
        ended.applyAsDouble("twopc", ""),
        latency(gateway, 0.5),
        latency(gateway, 0.99));
  }

  private static @Nullable Double latency(Metrics gateway, double quantile) {
    OptionalDouble seconds = gateway.quantile(quantile, REQUESTS, "Place\"");
    return seconds.isPresent() ? seconds.getAsDouble() : null;
  }

  private boolean hasChanged(String subject, Object value) {
    String before = lastSeen.put(subject, value.toString());
    return before != null && !before.equals(value.toString());
  }

  private void addEvent(String kind, Node node, String detail, List<Saga> sagas) {
    events.addFirst(new Event(elapsedSeconds(), kind, node.name(), detail, sagas));
    if (events.size() > EVENTS_MAX) {
      events.removeLast();
    }
  }
}
