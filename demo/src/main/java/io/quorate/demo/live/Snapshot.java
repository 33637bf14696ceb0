package io.quorate.demo.live;

import io.quorate.demo.process.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of the shop, which the page receives as JSON. Rates are per second.
 *
 * @param open the ids of some transactions that have not ended
 */
record Snapshot(
    List<NodeView> nodes,
    List<Link> links,
    List<Point> history,
    List<Event> events,
    List<String> open) {

  /**
   * The state of one process.
   *
   * @param role the Raft role of a responding etcd node; otherwise empty
   */
  record NodeView(String name, Node.State state, long pid, double rate, String role) {}

  /** The calls from an order replica to a service, as their resilience policy reports them. */
  record Link(
      String from,
      String to,
      double rate,
      double failures,
      boolean breakerOpen,
      double inFlight,
      double limit) {}

  /**
   * One point of the history, {@code second} seconds after monitoring began: the rates of
   * successful ({@code done}) and compensated ({@code undone}) sagas, of TCC transactions and of
   * two-phase commits, and the latency percentiles of orders in seconds.
   */
  record Point(
      double second,
      double done,
      double undone,
      double tcc,
      double twopc,
      @Nullable Double p50,
      @Nullable Double p99) {}

  /**
   * An entry in the page's event list.
   *
   * @param kind a node's new state, or {@code LEADER}, {@code TAKEOVER}, {@code BREAKER_OPEN} or
   *     {@code BREAKER_CLOSED}
   * @param detail the number of sagas that were taken over, or the service behind a breaker
   */
  record Event(double second, String kind, String node, String detail, List<Saga> sagas) {}

  /**
   * A saga that was taken over.
   *
   * @param lastEventMillis the time of its last event before the takeover, since the epoch
   */
  record Saga(String id, long lastEventMillis) {}
}
