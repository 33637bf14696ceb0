package io.quorate.core.tx.remote.http;

import io.quorate.core.internal.tx.admin.AdminException;
import io.quorate.core.internal.tx.console.ConsoleRequest;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a caller may read a coordinator or log, see its error texts, and act on it. */
record ConsoleAccess(
    TxConsole.Readers readers, TxConsole.@Nullable Authorizer authorizer, boolean showPayloads) {
  private static final Logger LOG = LoggerFactory.getLogger(TxConsole.class);

  boolean mayRead(ConsoleRequest request, String source) {
    return check(source, () -> readers.admits(new TxConsole.Caller(request, source)));
  }

  /** Returns the name to record with the caller's actions, or empty if the caller may not act. */
  Optional<String> user(ConsoleRequest request, String source) {
    TxConsole.Authorizer operators = authorizer;
    if (operators == null) {
      return Optional.empty();
    }
    return check(
        source,
        () ->
            operators
                .authorize(new TxConsole.Caller(request, source))
                .map(ConsoleActions::requireUserName));
  }

  /** Error texts can quote payloads, so they are for those who see payloads or repair failures. */
  boolean seesErrors(ConsoleRequest request, String source) {
    try {
      return authorizer == null || showPayloads || user(request, source).isPresent();
    } catch (AdminException logged) {
      // Reading does not depend on the authorizer, which may not expect the name of a log.
      return false;
    }
  }

  private static <T> T check(String source, Supplier<T> callback) {
    try {
      return callback.get();
    } catch (Throwable failed) {
      LOG.warn("console authorizer failed coordinator={}", source, failed);
      throw new AdminException(500, "the authorization check failed; see the application's log");
    }
  }
}
