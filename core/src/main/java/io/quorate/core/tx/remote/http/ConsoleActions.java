package io.quorate.core.tx.remote.http;

import io.quorate.core.internal.tx.admin.AdminException;
import io.quorate.core.internal.tx.admin.Command;
import io.quorate.core.internal.tx.admin.RetrySearch;
import io.quorate.core.internal.tx.admin.SearchFilter;
import io.quorate.core.internal.tx.call.ForeignText;
import io.quorate.core.internal.tx.console.ConsoleRequest;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.runtime.Operator;
import java.io.IOException;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes and parses the actions that operators request in the console.
 *
 * <p>An action that the log does not record fails with status 409, for example if another operator
 * has just taken it.
 */
record ConsoleActions(ConsoleAccess access, ConsoleQueries queries) {
  private static final Logger LOG = LoggerFactory.getLogger(TxConsole.class);

  // A cancellation stores the reason and then the user name in one string of limited length, so
  // both must fit.
  private static final int USER_LENGTH_MAX = 200;
  private static final int WHY_LENGTH_MAX = 500;

  static String requireUserName(String name) {
    return requireText("user", name, USER_LENGTH_MAX);
  }

  void perform(ConsoleRequest request, String name, ConsoleSource source) throws IOException {
    Supplier<Operator> operator = requireCoordinator(source);
    String by = requireUser(request, name);
    ConsoleJson.Command body = body(request, ConsoleJson.COMMAND);
    String why = requireText("why", body.why(), WHY_LENGTH_MAX);
    Command command =
        new Command(
            new TxId(body.id()),
            body.action(),
            Optional.of(body.step()),
            value(body),
            body.until().map(Command::parseUntil),
            by,
            why);
    LOG.info("console action requested coordinator={} {}", name, command);
    new ConsoleAudit(command, () -> queries.timeline(source, command.tx())).run(operator.get());
  }

  int retrySearch(ConsoleRequest request, RequestQuery query, ConsoleSource source)
      throws IOException {
    Supplier<Operator> operator = requireCoordinator(source);
    String name = query.value("source", "");
    String by = requireUser(request, name);
    String why = requireText("why", body(request, ConsoleJson.REASON).why(), WHY_LENGTH_MAX);
    RetrySearch command = new RetrySearch(SearchFilter.parse(query.values()), by, why);
    LOG.info("console action requested coordinator={} {}", name, command);
    return command.run(operator.get());
  }

  private static Supplier<Operator> requireCoordinator(ConsoleSource source) {
    if (source instanceof ConsoleSource.OfCoordinator coordinator) {
      return coordinator.operator();
    }
    throw new AdminException(403, "a log without its coordinator is read-only");
  }

  private String requireUser(ConsoleRequest request, String source) {
    return access
        .user(request, source)
        .orElseThrow(() -> new AdminException(403, "you have read-only access"));
  }

  private static <T> T body(ConsoleRequest request, Codec<T> codec) throws IOException {
    return JsonBodies.read(
        request.headers().apply("Content-Type").orElse(null), request.body(), codec);
  }

  private static Optional<byte[]> value(ConsoleJson.Command command) {
    if (command.base64().isEmpty()) {
      return command.text().map(Codec.string()::encode);
    }
    if (command.text().isPresent()) {
      throw new AdminException(
          400, "value: given both as text and as base64; send only one of them");
    }
    try {
      return Optional.of(Base64.getDecoder().decode(command.base64().get().replaceAll("\\s", "")));
    } catch (IllegalArgumentException malformed) {
      throw new AdminException(400, "value: " + malformed.getMessage() + " (expected: Base64)");
    }
  }

  private static String requireText(String field, String value, int lengthMax) {
    String line = ForeignText.line(value, lengthMax);
    if (line.isEmpty() || value.length() > lengthMax) {
      throw new IllegalArgumentException(
          "%s: %d characters (expected: 1..%d, not blank)"
              .formatted(field, value.length(), lengthMax));
    }
    return line;
  }
}
