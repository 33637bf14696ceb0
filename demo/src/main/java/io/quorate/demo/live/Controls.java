package io.quorate.demo.live;

import io.quorate.demo.process.Node;
import io.quorate.demo.wire.StandingReply;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The queries and fault injections available to the live page. An action that is impossible in the
 * current state throws an {@link IllegalStateException}.
 */
public interface Controls {
  List<Node> nodes();

  /** Returns the status of an order replica, or empty if it does not respond. */
  Optional<StandingReply> standing(Node replica);

  int delayMillis();

  int canaryPercent();

  /** Kills a node, and restarts it some seconds later. */
  void kill(Node node);

  /** Freezes a node for some seconds. */
  void pause(Node node) throws IOException;

  /** Sets the artificial delay of the stock service. */
  void delay(int millis);

  /** Sets the percentage of product views that version 2 of the stock service gets. */
  void canary(int percent) throws IOException, InterruptedException;
}
