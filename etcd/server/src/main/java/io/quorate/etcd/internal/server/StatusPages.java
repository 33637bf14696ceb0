package io.quorate.etcd.internal.server;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.internal.EtcdVersion;
import io.quorate.etcd.internal.HttpReply;
import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.etcd.internal.server.ServerGroup.Position;
import io.quorate.etcd.internal.store.KeyRange;
import io.quorate.etcd.internal.store.Store;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The pages {@code /health}, {@code /version} and {@code /metrics}, in etcd's formats. */
final class StatusPages {
  private static final int TIMEOUT_SECONDS = 1;

  /** The longer timeout during startup, which lets a health probe wait for the first election. */
  private static final int STARTING_TIMEOUT_SECONDS = 3;

  private final EtcdMachine machine;
  private final ServerGroup group;
  private final RecoveryHold recovery;
  private final long quotaBytes;
  private final AtomicLong leaderChanges = new AtomicLong();
  private long leader;

  StatusPages(EtcdMachine machine, ServerGroup group, RecoveryHold recovery, long quotaBytes) {
    this.machine = machine;
    this.group = group;
    this.recovery = recovery;
    this.quotaBytes = quotaBytes;
  }

  /** Counts the changes of the leader; on the state machine's thread. */
  void roleChanged(RoleChange role) {
    if (role.leader() != 0 && role.leader() != leader) {
      leader = role.leader();
      leaderChanges.incrementAndGet();
    }
  }

  /**
   * Renders a page; blocks for a few seconds at most.
   *
   * @param target the path and the query
   */
  HttpReply get(String method, String target) {
    QueryStringDecoder uri = new QueryStringDecoder(target);
    if (!List.of("/health", "/version", "/metrics").contains(uri.rawPath())) {
      return HttpReply.text(404, "404 page not found");
    }
    if (!method.equals("GET") && !method.equals("HEAD")) {
      return HttpReply.text(405, "Method Not Allowed");
    }
    return switch (uri.rawPath()) {
      case "/health" -> health(uri);
      case "/metrics" -> metrics();
      default ->
          HttpReply.json(
              200,
              "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}"
                  .formatted(EtcdVersion.SERVER, EtcdVersion.CLUSTER));
    };
  }

  /** A member is healthy if it can serve a read and no alarm is raised. */
  private HttpReply health(QueryStringDecoder uri) {
    Map<String, List<String>> query;
    try {
      query = uri.parameters();
    } catch (IllegalArgumentException malformed) {
      return HttpReply.text(400, "the query string has invalid percent-encoding");
    }
    List<String> excluded = query.getOrDefault("exclude", List.of());
    Supplier<Boolean> hasNoAlarm =
        () ->
            machine.alarms().all(AlarmType.NONE).stream()
                .allMatch(alarm -> excluded.contains(alarm.getAlarm().name()));
    boolean isRecovered = recovery.isOpen();
    CompletableFuture<Boolean> check =
        isRecovered && query.getOrDefault("serializable", List.of()).contains("true")
            ? CompletableFuture.supplyAsync(hasNoAlarm, group::execute)
            : group.read(hasNoAlarm);
    boolean isHealthy =
        check
            .exceptionally(failed -> false)
            .completeOnTimeout(
                false, isRecovered ? TIMEOUT_SECONDS : STARTING_TIMEOUT_SECONDS, SECONDS)
            .join();
    return HttpReply.json(isHealthy ? 200 : 503, "{\"health\":\"%s\"}".formatted(isHealthy));
  }

  private HttpReply metrics() {
    RoleChange role = group.role();
    // Use a timeout, so that the other metrics are still served if the Raft thread hangs.
    Optional<Position> position =
        group
            .position()
            .thenApply(Optional::of)
            .completeOnTimeout(Optional.empty(), TIMEOUT_SECONDS, SECONDS)
            .join();
    Page page = new Page();
    page.gauge("etcd_server_has_leader", "Whether a leader is known.", role.leader() != 0 ? 1 : 0);
    page.gauge("etcd_server_is_leader", "Whether it leads.", role.role() == Role.LEADER ? 1 : 0);
    page.counter(
        "etcd_server_leader_changes_seen_total", "Changes of the leader.", leaderChanges.get());
    position.ifPresent(at -> {
      page.gauge(
          "etcd_server_proposals_committed_total", "The last committed entry.", at.committed());
      page.gauge("etcd_server_proposals_applied_total", "The last applied entry.", at.applied());
    });
    page.gauge("etcd_server_quota_backend_bytes", "The maximum size of the state.", quotaBytes);
    if (recovery.isOpen()) {
      Store store = machine.keys().latest();
      page.gauge("etcd_mvcc_db_total_size_in_bytes", "The size of the state.", store.bytes());
      page.gauge("etcd_debugging_mvcc_current_revision", "The latest revision.", store.revision());
      page.gauge(
          "etcd_debugging_mvcc_compact_revision", "The compacted revision.", store.compacted());
      page.gauge(
          "etcd_debugging_mvcc_keys_total", "How many keys exist.", store.count(KeyRange.ALL));
    }
    return new HttpReply(200, "text/plain; version=0.0.4; charset=utf-8", page.text.toString());
  }

  /** Prometheus' text format. */
  private static final class Page {
    final StringBuilder text = new StringBuilder();

    void gauge(String name, String help, long value) {
      add(name, help, "gauge", value);
    }

    void counter(String name, String help, long value) {
      add(name, help, "counter", value);
    }

    private void add(String name, String help, String type, long value) {
      text.append(
          "# HELP %s %s\n# TYPE %s %s\n%s %s\n".formatted(name, help, name, type, name, value));
    }
  }
}
