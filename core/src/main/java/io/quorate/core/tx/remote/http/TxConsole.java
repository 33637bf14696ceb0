package io.quorate.core.tx.remote.http;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.console.ConsoleRequest;
import io.quorate.core.internal.tx.console.ConsoleResponse;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.remote.ForeignText;
import io.quorate.core.tx.runtime.Operator;
import java.io.IOException;
import java.security.Principal;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The web console for sagas, TCC and two-phase commit. Mount it with {@link TxHttp#console}.
 * Immutable and thread-safe; it holds no resources and closes neither coordinators nor logs.
 *
 * <p><b>Security.</b> The console is read-only unless it has an {@link Authorizer}. It does not
 * authenticate readers: any client that reaches it sees IDs, tags and error messages. Serve it on
 * loopback, or behind authentication and TLS.
 */
public final class TxConsole {
  private final ConsoleRouter router;

  private TxConsole(Builder builder) {
    router =
        new ConsoleRouter(
            new ConsoleGuard(Set.copyOf(builder.hosts)),
            new LinkedHashMap<>(builder.sources),
            new ConsoleQueries(builder.showPayloads),
            new ConsoleActions(builder.authorizer));
  }

  /** Returns a builder for a read-only console that hides payloads. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Handles a request, for adapters to HTTP servers. Blocks while it accesses the log.
   *
   * @hidden
   */
  public ConsoleResponse handle(ConsoleRequest request) throws IOException {
    return router.handle(request);
  }

  /** Decides who may act on transactions, for example retry, cancel or abandon them. */
  @FunctionalInterface
  public interface Authorizer {
    /**
     * Returns the user name to record with the caller's actions (1 to 200 characters), or empty for
     * read-only access. It is called when the page loads and again for each action, possibly
     * concurrently. If it throws, the request fails and nothing changes.
     */
    Optional<String> authorize(Caller caller);
  }

  /** The request that an {@link Authorizer} checks. */
  public static final class Caller {
    private final ConsoleRequest request;
    private final String coordinator;

    Caller(ConsoleRequest request, String coordinator) {
      this.request = request;
      this.coordinator = coordinator;
    }

    /** Returns the user that the HTTP server has authenticated, if any. */
    public Optional<Principal> principal() {
      return request.principal();
    }

    /**
     * Returns the first value of a request header. Clients can forge any header that no proxy
     * overwrites.
     */
    public Optional<String> header(String name) {
      return request.headers().apply(name);
    }

    /** Returns the name of the coordinator, as given to {@link Builder#coordinator}. */
    public String coordinator() {
      return coordinator;
    }
  }

  /**
   * Builds a console. An invalid value throws {@link IllegalArgumentException}. Not thread-safe.
   */
  public static final class Builder {
    private final Map<String, ConsoleSource> sources = new LinkedHashMap<>();
    private final Set<String> hosts = new HashSet<>();
    private Authorizer authorizer = caller -> Optional.empty();
    private boolean showPayloads;

    private Builder() {}

    /**
     * Adds a coordinator under a unique name of 1 to 64 characters, which the page and its links
     * use.
     *
     * @param operator such as {@code sagas::operator}; called for each request, because a
     *     coordinator has a new operator after it regains its log
     */
    public Builder coordinator(String name, Supplier<Operator> operator) {
      return add(name, new ConsoleSource.OfCoordinator(requireNonNull(operator, "operator")));
    }

    /** Adds a log without a coordinator, named in the same way. The console only reads it. */
    public Builder log(String name, TransactionLog log) {
      return add(name, new ConsoleSource.OfLog(requireNonNull(log, "log")));
    }

    private Builder add(String name, ConsoleSource source) {
      if (requireNonNull(name, "name").isEmpty() || !ForeignText.line(name, 64).equals(name)) {
        throw new IllegalArgumentException(
            "name: \"%s\" (expected: 1..64 printable characters, no space at the ends)"
                .formatted(name));
      }
      if (sources.putIfAbsent(name, source) != null) {
        throw new IllegalArgumentException(
            "name: \"%s\" twice (expected: unique names)".formatted(name));
      }
      return this;
    }

    /** Enables actions for the users that {@code authorizer} accepts. */
    public Builder authorizer(Authorizer authorizer) {
      this.authorizer = requireNonNull(authorizer, "authorizer");
      return this;
    }

    /** Sets whether all readers see inputs, results and signal values. The default is false. */
    public Builder showPayloads(boolean showPayloads) {
      this.showPayloads = showPayloads;
      return this;
    }

    /**
     * Adds a host name under which browsers reach the console. To prevent DNS rebinding, only
     * {@code localhost} and IP addresses are accepted by default.
     */
    public Builder allowHost(String host) {
      if (!requireNonNull(host, "host").matches("[A-Za-z0-9._-]{1,253}")) {
        throw new IllegalArgumentException(
            "host: \"%s\" (expected: a host name without scheme or port)".formatted(host));
      }
      hosts.add(host.toLowerCase(Locale.ROOT));
      return this;
    }

    /** Returns the console, which needs at least one coordinator or log. */
    public TxConsole build() {
      if (sources.isEmpty()) {
        throw new IllegalArgumentException(
            "coordinators: none (expected: at least one coordinator or log)");
      }
      return new TxConsole(this);
    }
  }
}
