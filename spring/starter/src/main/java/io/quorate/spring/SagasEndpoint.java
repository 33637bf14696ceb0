package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.internal.tx.admin.AdminException;
import io.quorate.core.internal.tx.admin.Command;
import io.quorate.core.internal.tx.console.Timeline.Action;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import java.security.Principal;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/** The Actuator endpoint for sagas. It shows no payloads, and is read-only by default. */
@WebEndpoint(id = "sagas", defaultAccess = Access.READ_ONLY)
@SuppressWarnings("deprecation") // Spring Boot 3 recognizes only Spring's own Nullable.
final class SagasEndpoint {
  private static final int PAGE = 100;

  private final SagaCoordinator sagas;

  SagasEndpoint(SagaCoordinator sagas) {
    this.sagas = sagas;
  }

  /** Lists one page, of unfinished sagas by default. {@code tag} is {@code NAME=VALUE}. */
  @ReadOperation
  WebEndpointResponse<Map<String, Object>> list(
      @org.springframework.lang.Nullable TxHead.Status status,
      @org.springframework.lang.Nullable String definition,
      @org.springframework.lang.Nullable String tag,
      @org.springframework.lang.Nullable String after) {
    return respond(
        () -> {
          TxQuery query =
              TxQuery.all()
                  .statuses(
                      status == null
                          ? Set.of(TxHead.Status.OPEN, TxHead.Status.PARKED)
                          : Set.of(status));
          query = definition == null ? query : query.definition(definition);
          query = tag == null ? query : tagged(query, tag);
          query = after == null ? query : query.after(new TxId(after), Instant.EPOCH);
          List<TxSummary> page = sagas.find(query, PAGE);
          Map<String, Object> result = new LinkedHashMap<>();
          result.put(
              "sagas",
              page.stream().filter(SagasEndpoint::isSaga).map(SagasEndpoint::summary).toList());
          if (page.size() == PAGE) {
            result.put("next", page.getLast().id().value());
          }
          return result;
        });
  }

  private static TxQuery tagged(TxQuery query, String tag) {
    String[] parts = tag.split("=", 2);
    if (parts.length < 2) {
      throw new IllegalArgumentException("tag: \"%s\" (expected: NAME=VALUE)".formatted(tag));
    }
    return query.tag(parts[0], parts[1]);
  }

  private static boolean isSaga(TxSummary found) {
    return found.definition() == null || found.definition().family().equals(SagaDefinition.FAMILY);
  }

  /** Shows one saga. Its id may contain slashes. */
  @ReadOperation
  WebEndpointResponse<Map<String, Object>> show(
      @Selector(match = Selector.Match.ALL_REMAINING) String... id) {
    return respond(() -> detail(find(id)));
  }

  /**
   * Resolves a parked step, sends a signal or cancels the saga, in the name of the authenticated
   * user. {@code value} is the encoded signal or result.
   */
  @WriteOperation
  WebEndpointResponse<Map<String, Object>> act(
      SecurityContext security,
      Action action,
      @org.springframework.lang.Nullable String step,
      @org.springframework.lang.Nullable String value,
      String why,
      @Selector(match = Selector.Match.ALL_REMAINING) String... id) {
    Principal user = security.getPrincipal();
    String by = user == null ? "anonymous" : user.getName();
    return respond(
        () -> {
          TxId tx = find(id).id();
          Optional<byte[]> encoded = Optional.ofNullable(value).map(text -> text.getBytes(UTF_8));
          Command command = new Command(tx, action, Optional.ofNullable(step), encoded, by, why);
          command.run(sagas.operator());
          return detail(find(id));
        });
  }

  private TxSummary find(String... segments) {
    TxId id = new TxId(String.join("/", segments));
    return sagas
        .operator()
        .search()
        .get(id)
        .filter(SagasEndpoint::isSaga)
        .orElseThrow(() -> new AdminException(404, "id: " + id + " (expected: a known saga)"));
  }

  private static Map<String, Object> summary(TxSummary saga) {
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("id", saga.id().value());
    summary.put("definition", String.valueOf(saga.definition()));
    summary.put("status", lower(saga.head().status()));
    summary.put("startedAt", saga.head().startedAt().toString());
    summary.put("tags", saga.tags());
    return summary;
  }

  private Map<String, Object> detail(TxSummary saga) {
    Standing standing =
        sagas
            .operator()
            .show(saga.id())
            .orElseThrow(() -> AdminException.unknown(saga.id()))
            .standing();
    Map<String, Object> outcome = new LinkedHashMap<>(standing.outcome().toMap());
    outcome.remove("value");
    Map<String, Object> steps = new LinkedHashMap<>();
    for (Standing.Branch step : standing.branches()) {
      steps.put(
          step.name(),
          Map.of(
              "state", lower(step.state()), "attempts", step.attempts(), "detail", step.detail()));
    }
    Map<String, Object> detail = summary(saga);
    detail.put("outcome", outcome);
    detail.put("steps", steps);
    return detail;
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static WebEndpointResponse<Map<String, Object>> respond(
      Supplier<Map<String, Object>> operation) {
    try {
      return new WebEndpointResponse<>(operation.get());
    } catch (RuntimeException failed) {
      AdminException failure = AdminException.of(failed);
      if (failure.status() == 500) {
        throw failed; // Spring logs it, and renders it as the application has configured.
      }
      return new WebEndpointResponse<>(Map.of("error", failure.reason()), failure.status());
    }
  }
}
