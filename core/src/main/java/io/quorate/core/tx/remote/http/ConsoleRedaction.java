package io.quorate.core.tx.remote.http;

import io.quorate.core.internal.tx.admin.AdminException;
import io.quorate.core.internal.tx.console.TimelineEvent.EventType;
import java.util.Set;

/**
 * Removes error texts and reasons from the console's responses. They bypass the application's codec
 * and can quote personal data. Of the successful responses, only a transaction's details have any.
 */
final class ConsoleRedaction {
  private static final String HIDDEN = "(hidden from read-only users)";

  /** Events whose detail is a name, a count or a version. Any other detail is free text. */
  private static final Set<EventType> STRUCTURAL =
      Set.of(EventType.ADDED, EventType.DONE, EventType.ITEMS, EventType.MIGRATED);

  private ConsoleRedaction() {}

  static ConsoleJson.Detail redact(ConsoleJson.Detail detail) {
    ConsoleJson.Events page = detail.timeline();
    return new ConsoleJson.Detail(
        detail.row(),
        hide(detail.reason()),
        detail.setAside() == null ? null : HIDDEN,
        detail.canCancel(),
        detail.canAbandon(),
        detail.nodes().stream().map(ConsoleRedaction::node).toList(),
        detail.nodesOmitted(),
        detail.valueless(),
        new ConsoleJson.Events(
            page.events().stream().map(ConsoleRedaction::event).toList(),
            page.start(),
            page.total(),
            page.pageSize()));
  }

  /** Hides the message of a failed read, which can quote a database's error or a stored value. */
  static RuntimeException redact(RuntimeException failure) {
    // These describe the caller's own request. Subclasses, such as a codec's, do not.
    boolean isBadRequest =
        failure instanceof AdminException || failure.getClass() == IllegalArgumentException.class;
    int status = AdminException.of(failure).status();
    // The router logs an unexpected failure, and never sends its message.
    return isBadRequest || status == 500
        ? failure
        : new AdminException(status, "the log cannot be read: " + HIDDEN);
  }

  private static ConsoleJson.Node node(ConsoleJson.Node node) {
    return new ConsoleJson.Node(
        node.name(),
        node.kind(),
        node.check(),
        node.after(),
        node.state(),
        node.attempts(),
        hide(node.detail()),
        node.until(),
        node.actions(),
        node.options());
  }

  private static ConsoleJson.Event event(ConsoleJson.Event event) {
    return new ConsoleJson.Event(
        event.type(),
        event.step(),
        event.phase(),
        event.attempt(),
        event.count(),
        STRUCTURAL.contains(event.type()) ? event.detail() : hide(event.detail()),
        event.by(),
        event.at(),
        event.until(),
        event.payload());
  }

  private static String hide(String text) {
    return text.isEmpty() ? "" : HIDDEN;
  }
}
